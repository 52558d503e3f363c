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

- name: Copy the cards, the policies and the other organisation's roster
  ansible.builtin.import_tasks: incoming.yml
  vars:
    own_files: >-
      {{ query('ansible.builtin.fileglob', exchange ~ '/cards/*.card')
         + [inventory_dir] | product(bailiwick_policies | default([])) | map('path_join') | list }}
