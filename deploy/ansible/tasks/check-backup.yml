- name: Look for an earlier run's confirmation
  ansible.builtin.stat:
    path: "{{ confirmation_file }}"
  register: earlier

- name: Check the backup
  when: not earlier.stat.exists
  block:
    - name: Copy the bucket's credentials
      ansible.builtin.copy:
        src: "{{ [inventory_dir, bailiwick_bucket_credentials] | path_join }}"
        dest: "{{ organisation_folder }}/{{ credential_files[vault_regions[0]] | default('bucket.credentials') }}"
        owner: bailiwick-org
        mode: "0600"
      diff: false
      when: bailiwick_bucket_credentials is defined

    # These snapshots become the only copy of a log that continues under a new origin.
    - name: Run `snapshot verify`
      ansible.builtin.shell:
        cmd: >-
          umask 077 && rm -rf {{ restore_name }}/old-logs && mkdir -p {{ restore_name }}/old-logs &&
          bailiwick operator snapshot verify --config backup-{{ vault_regions[0] }}.toml --backup-key backup.key
          --out {{ restore_name }}/old-logs {{ verify_options }}
        chdir: "{{ organisation_folder }}"
      register: rehearsal
      changed_when: true
      failed_when: rehearsal.rc != 0 and not (accepts_faults and rehearsal.stdout)

    - name: Confirm the restore
      ansible.builtin.pause:
        prompt: |-
          {{ rehearsal.stdout }}
          {{ rehearsal.stderr }}
          {{ groups.vault | join(', ') }} will be stopped and replaced, and everything after these times is lost. Type yes to continue
      register: consent
      failed_when: consent.user_input != 'yes'

    - name: Remember the confirmation
      vars:
        choice:
          files: "{{ rehearsal.stdout | regex_findall('[^/ ]+[.]bwsave') | sort }}"
          backup_options: "{{ verify_options }}"
          accept_faults: "{{ accepts_faults }}"
      ansible.builtin.copy:
        content: "{{ choice | to_nice_json }}"
        dest: "{{ confirmation_file }}"
        mode: "0600"

- name: Read the confirmation
  ansible.builtin.command: cat {{ confirmation_file }}
  register: confirmation
  changed_when: false
