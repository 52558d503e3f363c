# Restarts the units in `outdated_units`.
- name: Check the configuration
  ansible.builtin.command: bailiwick config check {{ service_config }}
  changed_when: false

- name: Hand the vault's groups to other leaders
  when: member_role == 'vault'
  delegate_to: "{{ routine }}"
  vars:
    # Counsel has no routine machine, and Ansible needs a name even for a task that it skips.
    routine: "{{ (groups.routine + [inventory_hostname]) | first }}"
    # In a delegated task, an address that is built from `inventory_hostname` would be the vault's.
    ansible_host: "{{ hostvars[routine].ansible_host | default(routine) }}"
  block:
    - name: Find the groups that it leads
      ansible.builtin.command: "{{ operator_command }} status --output json"
      register: status
      changed_when: false

    - name: Run `operator step-down`
      ansible.builtin.command: >-
        {{ operator_command }} operator step-down
        {{ '' if item == 'directory' else '--jurisdiction ' ~ item | replace('/', ' --partition ') }}
      loop: >-
        {{ (status.stdout | from_json)['groups'] | selectattr('node', 'eq', inventory_hostname) | selectattr('role', 'eq', 'leader')
           | map(attribute='group') | list }}
      changed_when: true

- name: Restart the units
  ansible.builtin.command: systemctl restart {{ outdated_units | join(' ') }}
  changed_when: true
