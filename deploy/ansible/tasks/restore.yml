- name: Download the backup
  when: not finished.stat.exists
  block:
    - name: Join without starting
      ansible.builtin.import_tasks: join.yml

    - name: Read the backup's key
      ansible.builtin.slurp:
        src: "{{ organisation_folder }}/backup.key"
      delegate_to: "{{ administrator }}"
      vars:
        # In a delegated task, an address that is built from `inventory_hostname` would be the vault's.
        ansible_host: "{{ hostvars[administrator].ansible_host | default(administrator) }}"
      register: backup_key
      no_log: true

    # The key passes through a pipe and /run, so it never reaches the vault's disk.
    - name: Turn the backup into snapshot files
      ansible.builtin.shell:
        cmd: |
          set -e
          umask 077
          trap 'rm -f /run/backup.key' EXIT
          trap 'exit 1' HUP INT TERM
          base64 --decode >/run/backup.key
          rm -rf snapshots && mkdir snapshots
          bailiwick operator snapshot verify --config {{ service_config }} --backup-key /run/backup.key --out snapshots \
            --output json {{ verify_options }} >snapshots.json ||
            {{ 'test -s snapshots.json' if accepts_faults else 'exit' }}
        stdin: "{{ backup_key.content }}"
        chdir: "{{ vault_work }}"
      register: download
      changed_when: true
      failed_when: false
      no_log: true

    - name: Check the download
      ansible.builtin.fail:
        msg: "{{ download.stderr }}"
      when: download.rc != 0

- name: Read what the snapshots have
  ansible.builtin.command:
    cmd: cat snapshots.json
    chdir: "{{ vault_work }}"
  register: snapshots
  changed_when: false

- name: Check that all vaults have the same snapshots
  ansible.builtin.assert:
    that: groups.vault | map('extract', hostvars, ['snapshots', 'stdout']) | unique | length == 1
    fail_msg: The vaults have read different states from the backup. Make sure that no old vault still writes to it.
    quiet: true

# An old vault may have written to the backup between its check and the vault's stop. The folder old-logs then lacks those leaves.
- name: Refuse a state that was not confirmed
  when: snapshots.stdout | from_json | map(attribute='file') | map('basename') | sort != confirmed.files
  block:
    - name: Withdraw the confirmation
      ansible.builtin.file:
        path: "{{ confirmation_file }}"
        state: absent
      delegate_to: "{{ administrator }}"
      vars:
        ansible_host: "{{ hostvars[administrator].ansible_host | default(administrator) }}"
      run_once: true

    - name: Stop before the restore
      ansible.builtin.fail:
        msg: >-
          The backup has another state than the one that you confirmed. Run this playbook again, with all variables of the
          first run. It will check the backup and ask you again.

- name: Restore the snapshots
  when: not finished.stat.exists
  vars:
    # Each entry has a jurisdiction's code and a checkpoint in Base64. The second line of a checkpoint is its size.
    checkpoints: >-
      {{ query('ansible.builtin.file', exchange ~ '/in/' ~ restore_name ~ '.checkpoints', exchange ~ '/out/' ~ restore_name ~ '.checkpoints')
         | join(' ') | regex_findall('([A-Z0-9-]+) ([A-Za-z0-9+/=]+)') }}
    leaves: "{{ snapshots.stdout | from_json | items2dict(key_name='subject', value_name='leaves') }}"
    restore_command: >-
      bailiwick operator snapshot restore --config {{ service_config }} --nodes /var/lib/bailiwick/bundle/nodes.toml
      {% for code, notes in checkpoints | groupby(0) if code in leaves -%}
      {% set sizes = notes | map('last') | map('b64decode') | map('regex_search', '(?m)^[0-9]+$') | map('int') -%}
      {{ '--new-origin ' ~ code if sizes | max > leaves[code] else '' }} {% endfor -%}
      $(printf -- '--checkpoint %s ' *.checkpoint) snapshots/*.bwsave
  block:
    - name: Run `snapshot restore`
      ansible.builtin.shell:
        cmd: |
          set -e
          rm -f *.checkpoint
          count=0
          while read -r code note; do
            count=$((count + 1))
            echo "$note" | base64 --decode >"$code-$count.checkpoint"
          done
          {{ restore_command }} --yes --output json >restored.part
          mv restored.part restored.json
          rm -r snapshots
        # The checkpoints of many jurisdictions would not fit into a command line.
        stdin: "{{ checkpoints | map('join', ' ') | join('\n') }}"
        chdir: "{{ vault_work }}"
      changed_when: true

- name: Read the result
  ansible.builtin.command:
    cmd: cat restored.json
    chdir: "{{ vault_work }}"
  register: result
  changed_when: false

- name: Remember the result
  ansible.builtin.set_fact:
    report: "{{ result.stdout | from_json }}"

- name: Show what was restored
  ansible.builtin.debug:
    msg: "{{ report['groups'] + report.warnings }}"

- name: Keep the list of logs that have lost their end
  ansible.builtin.copy:
    content: >-
      {{ groups.vault | map('extract', hostvars, ['report', 'new_origins']) | flatten | unique(attribute='jurisdiction') | list | to_nice_json }}
    dest: "{{ loss_file }}"
    mode: "0644"
  become: false
  delegate_to: localhost
  run_once: true
