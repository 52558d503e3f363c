- name: Start the units, and compare their settings
  become: true
  ansible.builtin.shell: |
    set -e
    systemctl is-enabled --quiet {{ service_unit }} || {{ print_settings }} >{{ settings_in_force }}
    for unit in {{ units | join(' ') }}; do
      systemctl is-enabled --quiet $unit || { systemctl enable --now --quiet $unit; echo started; }
    done
    {{ print_settings }} | cmp --silent - {{ settings_in_force }} || echo outdated
  register: starting
  changed_when: "'started' in starting.stdout_lines"
