# Does one organisation's part of docs/operators/restore.md, after the loss of all vaults. Each run goes as far as the other
# organisation's files allow, and says what comes next. The variable `restore` names this restore, and is the same in all runs.

- name: Check the backup
  hosts: administrator
  gather_facts: false
  any_errors_fatal: true
  become: true
  tasks:
    - name: Check the name and the inventory
      ansible.builtin.assert:
        that:
          - restore | default('') | string is match('[A-Za-z0-9-]+$')
          - not is_provider or vault_regions | length == 1 and vault_regions[0] in backup_keys
        fail_msg: >-
          Add --extra-vars restore=NAME, with letters, digits and hyphens. The playbook needs all vaults to be in one region
          with backups. Otherwise follow docs/operators/restore-by-hand.md.
        quiet: true

    - name: Make the folders for the public files
      ansible.builtin.file:
        path: "{{ exchange }}/{{ item }}"
        state: directory
        mode: "0755"
      loop: [cards, in, out]
      become: false
      delegate_to: localhost

    - name: Rehearse the restore, and ask before anything changes
      ansible.builtin.import_tasks: tasks/check-backup.yml
      when: is_provider

- name: Give the vaults new keys
  hosts: vault
  gather_facts: false
  any_errors_fatal: true
  become: true
  tasks:
    - name: Install the package
      ansible.builtin.import_tasks: tasks/package.yml
      vars: {replaces_installed: false}

    # The vault stays disabled until it is restored, because a blank one could join a new, empty cluster.
    - name: Stop the vault, and set its data and keys aside
      ansible.builtin.shell:
        cmd: |
          set -e
          umask 077
          systemctl disable --now {{ service_unit }}
          for folder in /etc/bailiwick /var/lib/bailiwick; do
            mkdir -p $folder/{{ restore_name }}/old
            find $folder -mindepth 1 -maxdepth 1 ! -name 'restore-*' ! -name lost+found ! -name vault.toml \
              -exec mv --target-directory $folder/{{ restore_name }}/old {} +
          done
          touch {{ vault_work }}/is-set-aside
        creates: "{{ vault_work }}/is-set-aside"

    - name: Make a card
      ansible.builtin.import_tasks: tasks/card.yml

    - name: Look for a finished restore
      ansible.builtin.stat:
        path: "{{ vault_work }}/restored.json"
      register: finished

- name: Admit the new vaults in place of the old ones
  hosts: administrator
  gather_facts: false
  any_errors_fatal: true
  become: true
  tasks:
    - name: Copy the new cards, or the provider's roster
      ansible.builtin.import_tasks: tasks/incoming.yml
      vars:
        own_files: "{{ [exchange ~ '/cards/'] | product(groups.vault | default([]), ['.card']) | map('join') | list }}"

    - name: Check that the provider's new roster has arrived
      ansible.builtin.shell:
        cmd: |
          {% if pending.stdout_lines | select('search', '[.]roster$') | list %}
          mkdir -p {{ restore_name }} && touch {{ restore_name }}/has-roster
          {% else %}
          echo Put the new roster of the provider into {{ exchange | quote }}/in, and run this playbook again. >&2; exit 1
          {% endif %}
        chdir: "{{ organisation_folder }}"
        creates: "{{ restore_name }}/has-roster"
      when: not is_provider

    - name: Run `org admit`
      ansible.builtin.shell:
        cmd: bailiwick org admit incoming/{{ item }}.card --replaces {{ item }} --departure lost --yes && cp incoming/{{ item }}.card applied
        chdir: "{{ organisation_folder }}"
      loop: "{{ groups.vault | default([]) }}"
      when: "'incoming/' ~ item ~ '.card' in pending.stdout_lines"
      changed_when: true

    - name: Swap the rosters
      ansible.builtin.import_tasks: tasks/rosters.yml

# The bundle revokes the old vaults, so no log can grow after this.
- name: Fetch the approvers' last checkpoints
  hosts: approver
  gather_facts: false
  any_errors_fatal: true
  become: true
  tasks:
    # An approver that has accepted a loss no longer has the old log's checkpoint.
    - name: Keep the checkpoints with which the vaults were restored
      ansible.builtin.meta: end_play
      when: loss_file is file

    - name: Hand out the bundle
      ansible.builtin.import_tasks: tasks/join.yml

    - name: Run `snapshot checkpoint`
      ansible.builtin.shell: |
        set -e
        folder=$(mktemp --directory)
        trap 'rm -r "$folder"' EXIT
        for policy in /var/lib/bailiwick/bundle/policies/*.toml; do
          code=$(basename "$policy" .toml)
          bailiwick operator snapshot checkpoint "$code" --approver {{ service_config }} --out "$folder/$code" >&2
          echo "$code $(base64 --wrap 0 "$folder/$code")"
        done
      register: cosigned
      changed_when: false

    - name: Keep them in one file
      ansible.builtin.copy:
        content: |
          {% for host in ansible_play_hosts %}
          {{ hostvars[host].cosigned.stdout }}
          {% endfor %}
        dest: "{{ exchange }}/out/{{ restore_name }}.checkpoints"
        mode: "0644"
      become: false
      delegate_to: localhost
      run_once: true

- name: Restore the vaults
  hosts: vault
  gather_facts: false
  any_errors_fatal: true
  become: true
  tasks:
    - name: Restore, once the other organisation's checkpoints have arrived
      ansible.builtin.include_tasks: tasks/restore.yml
      when: has_checkpoints

- name: Accept the loss of the audit logs' ends
  hosts: administrator
  gather_facts: false
  any_errors_fatal: true
  become: true
  tasks:
    - name: Put the new origins into the settings
      ansible.builtin.include_tasks: tasks/new-origins.yml
      when: loss_file is file

- name: Hand out the bundle, and start the vaults
  hosts: vault:approver:edge:desk:people:routine
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # Edges and desks must stop trusting the old vaults at once. The others need only the last bundle.
    - name: Join
      ansible.builtin.include_tasks: tasks/join.yml
      when: report is defined or member_role in ['edge', 'desk'] or (member_role != 'vault' and loss_file is file)

    - name: Start the restored vaults
      ansible.builtin.include_tasks: tasks/start.yml
      when: report is defined

- name: Say what comes next
  hosts: administrator
  gather_facts: false
  tasks:
    - name: Next step
      vars:
        out: "{{ exchange }}/out/{{ restore_name }}"
      ansible.builtin.debug:
        msg: >-
          {% if is_provider and not has_checkpoints -%}
          Send {{ exchange }}/out/{{ bailiwick_organisation }}.roster to the other organisation. Its digest is
          {{ (shown.stdout | from_json).digest }}. Put their {{ restore_name }}.checkpoints into {{ exchange }}/in, and run this playbook again.
          {%- elif is_provider -%}
          The vaults are running. Send {{ out }}.loss to the other organisation. Then finish as in docs/operators/restore.md.
          {%- elif loss_file is not file -%}
          Send {{ out }}.checkpoints to the provider. Put their {{ restore_name }}.loss into {{ exchange }}/in, and run this playbook again.
          {%- else -%}
          Your machines have their bundle. Tell the provider.
          {%- endif %}
