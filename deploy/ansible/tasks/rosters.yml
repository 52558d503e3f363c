- name: Accept the other organisation's roster
  vars:
    rosters: "{{ pending.stdout_lines | select('search', '[.]roster$') | list }}"
  when: rosters | length > 0
  block:
    - name: Show what the roster changes
      ansible.builtin.command:
        argv: "{{ ['bailiwick', 'org', 'trust', '--dry-run', '--output', 'json'] + rosters }}"
        chdir: "{{ organisation_folder }}"
      register: changes
      changed_when: false

    - name: Read the digest that is in force
      ansible.builtin.command:
        cmd: bailiwick org show --output json
        chdir: "{{ organisation_folder }}"
      register: before
      changed_when: false

    - name: Compare the digest
      ansible.builtin.pause:
        prompt: |-
          {{ changes.stderr }}
          Call the other administrator. Do they have the digest {{ (changes.stdout | from_json).digest }}? Type yes to continue
      register: answer
      failed_when: answer.user_input != 'yes'
      when: (changes.stdout | from_json).digest != (before.stdout | from_json).digest | default('')

    - name: Run `org trust`
      ansible.builtin.shell:
        cmd: bailiwick org trust {{ rosters[0] | quote }} --digest {{ (changes.stdout | from_json).digest }} {{ accept_options | map('quote') | join(' ') }} && cp {{ rosters[0] | quote }} applied
        chdir: "{{ organisation_folder }}"
      changed_when: true

    # The same digest shows that the other organisation has this roster. But the provider's acceptance can put the
    # pseudonym keys into its roster, which the digest does not cover.
    - name: Note whether the other organisation needs the new roster
      ansible.builtin.command:
        cmd: "{{ 'touch' if is_provider else 'rm -f' }} {{ roster_change }}"
        chdir: "{{ organisation_folder }}"
      changed_when: true
      when: answer is not skipped

- name: Read the organisation's code
  ansible.builtin.shell:
    cmd: bailiwick org show --output json && sha256sum <settings.toml >&2 && ls {{ bailiwick_organisation | quote }}.bundle >&2
    chdir: "{{ organisation_folder }}"
  register: shown
  changed_when: false
  failed_when: shown.stdout | length == 0

- name: Remember the code and the digest for the machines that join
  ansible.builtin.set_fact:
    organisation_code: "{{ (shown.stdout | from_json).code }}"
    organisation_digest: "{{ (shown.stdout | from_json).digest | default('') }}"
    settings_digest: "{{ shown.stderr | regex_search('(?m)^[0-9a-f]{64}') }}"
    has_bundle: "{{ shown.rc == 0 }}"

- name: Fetch the roster
  ansible.builtin.fetch:
    src: "{{ organisation_folder }}/{{ bailiwick_organisation }}.roster"
    dest: "{{ exchange }}/out/"
    flat: true

- name: Prepare the handing out
  when: has_bundle
  block:
    - name: Fetch the bundle
      ansible.builtin.fetch:
        src: "{{ organisation_folder }}/{{ bailiwick_organisation }}.bundle"
        dest: "{{ exchange }}/out/"
        flat: true

    - name: Read the keys with which the vaults write backups
      ansible.builtin.slurp:
        src: "{{ organisation_folder }}/{{ backup_keys[item] }}.writer"
      register: backup_writers
      no_log: true
      loop: "{{ backup_keys | list }}"

    - name: Publish a revocation list every day
      ansible.builtin.shell: |
        systemctl is-enabled --quiet bailiwick-revocations.timer || { systemctl enable --now bailiwick-revocations.timer && echo started; }
      register: timer
      changed_when: "'started' in timer.stdout"
