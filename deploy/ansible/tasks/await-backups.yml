- name: Check that the vaults reach the backups' target
  vars:
    backups: "{{ (status.stdout | default('{}', true) | from_json).backups | default([]) }}"
    errors: "{{ backups | map(attribute='error') | select | unique | list }}"
    waiting: "{{ backups | selectattr('configured') | selectattr('behind_seconds', 'none') | list }}"
  block:
    - name: Wait until each group has a backup or an error
      ansible.builtin.command: "{{ operator_command }} status --output json"
      register: status
      until: errors | length > 0 or (status.rc == 0 and waiting | length == 0)
      retries: 180
      delay: 5
      changed_when: false

    - name: Stop at a backup that fails
      ansible.builtin.fail:
        msg: "The backups fail: {{ errors | join('; ') }}. Correct the inventory or the target, and run this playbook again."
      when: errors | length > 0
