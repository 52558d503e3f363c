# The key `backup` sorts first, and the other regions' keys are derived from it.
- name: Make each region's backup key
  ansible.builtin.command:
    cmd: >-
      bailiwick key generate backup --region {{ item.key }} --out {{ item.value }}.key
      {{ '' if item.value == 'backup' else '--from backup.key' }}
    chdir: "{{ organisation_folder }}"
    # A missing private key must come from its offline copy, and never be made anew.
    creates: "{{ item.value }}.writer"
  loop: "{{ backup_keys | dict2items | sort(attribute='value') }}"

- name: Make the desk's backup key
  ansible.builtin.shell:
    cmd: test -e desk-backup.writer || bailiwick key generate backup --out desk-backup.key >&2; base64 desk-backup.writer
    chdir: "{{ organisation_folder }}"
  register: desk_writer
  changed_when: desk_writer.stderr | length > 0
  no_log: true
  when: groups.desk | default([]) | map('extract', hostvars) | selectattr('has_desk_backup') | list | length > 0
