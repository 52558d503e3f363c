- name: Run `org init`
  ansible.builtin.command:
    argv: [bailiwick, org, init, "{{ bailiwick_organisation }}", --committee, "{{ bailiwick_committee }}", --domain, "{{ bailiwick_domain }}"]
    chdir: "{{ organisation_folder }}"
    creates: state.toml

- name: Make the backup keys
  ansible.builtin.import_tasks: backup-keys.yml

- name: Write the settings
  ansible.builtin.command:
    argv: [python3, -I, -c, "{{ lookup('ansible.builtin.file', playbook_dir ~ '/files/merge_settings.py') }}"]
    stdin: "{{ bailiwick_settings | default('') }}\n"
    chdir: "{{ organisation_folder }}"
  register: merging
  changed_when: merging.stdout | length > 0

- name: Copy the cards, the policies and the other organisation's roster
  ansible.builtin.import_tasks: incoming.yml
  vars:
    own_texts:
      register: "{{ lookup('ansible.builtin.template', 'register.toml.j2') if bailiwick_register is defined else '' }}"
      clerks: "{{ bailiwick_clerks | default([]) | join(' ') }}"
      regions: "{{ region_options }}"
      quorum: "{{ bailiwick_quorum | default('') | string }}"
    own_files: >-
      {{ query('ansible.builtin.fileglob', exchange ~ '/cards/*.card', exchange ~ '/cards/*.passkey')
         + [inventory_dir] | product(bailiwick_policies | default([])) | map('path_join') | list }}
