- name: Restart the services
  ansible.builtin.import_tasks: restart.yml
  vars: {outdated_units: "{{ units | select('search', '[.]service$') | list }}"}

- name: Wait until the service is ready
  ansible.builtin.import_tasks: ready.yml

- name: Remember the settings that are in force
  ansible.builtin.shell: "{{ print_settings }} >{{ settings_in_force }}"
  changed_when: true
