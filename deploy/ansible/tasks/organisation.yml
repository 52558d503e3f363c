- name: Run `org init`
  ansible.builtin.command:
    argv: [bailiwick, org, init, "{{ bailiwick_organisation }}", --committee, "{{ bailiwick_committee }}", --domain, "{{ bailiwick_domain }}"]
    chdir: "{{ organisation_folder }}"
    creates: state.toml

# The key `backup` sorts first, and the other regions' keys are derived from it.
- name: Make each region's backup key
  ansible.builtin.command:
    cmd: >-
      bailiwick key generate backup --region {{ item.key }} --out {{ item.value }}.key
      {{ '' if item.value == 'backup' else '--from backup.key' }}
    chdir: "{{ organisation_folder }}"
    # The private key should be moved offline, so its absence means nothing.
    creates: "{{ item.value }}.writer"
  loop: "{{ backup_keys | dict2items | sort(attribute='value') }}"

- name: Write the settings
  ansible.builtin.blockinfile:
    path: "{{ organisation_folder }}/settings.toml"
    block: "{{ bailiwick_settings | default('') }}"
    marker: "# {mark} of the settings from the Ansible inventory"

- name: Make the folders for incoming files
  ansible.builtin.file:
    path: "{{ organisation_folder }}/{{ item }}"
    state: directory
    mode: "0755"
  loop: [incoming, applied]

- name: Copy the cards, the policies and the other organisation's roster
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: "{{ organisation_folder }}/incoming/"
    mode: "0644"
  loop: >-
    {{ query('ansible.builtin.fileglob', exchange ~ '/cards/*.card', exchange ~ '/in/*.roster')
       + [inventory_dir] | product(bailiwick_policies | default([])) | map('path_join') | list }}
  loop_control:
    label: "{{ item | basename }}"

# Every command of `org` signs a new version, so each file is given to one only once.
- name: Find the files that are new or have changed
  ansible.builtin.shell:
    cmd: for file in incoming/* settings.toml; do cmp --silent "$file" "applied/${file#*/}" || echo "$file"; done
    chdir: "{{ organisation_folder }}"
  register: pending
  changed_when: false
