- name: Warn that the inventory has no quorum
  ansible.builtin.debug:
    msg: >-
      Warning: the inventory has no bailiwick_quorum. A new committee then gets the default for its size, and a committee
      that grows keeps its quorum. Read "Choose the size of the committees" in the operator's guide.
  when: bailiwick_quorum is not defined

- name: Admit what is new
  vars:
    cards: "{{ pending.stdout_lines | select('search', '[.](card|passkey)$') | list }}"
    # They keep the inventory's order, because the first one becomes the default jurisdiction.
    policies: "{{ bailiwick_policies | default([]) | map('basename') | map('regex_replace', '^', 'incoming/') | select('in', pending.stdout_lines) | list }}"
    lists: "{{ pending.stdout_lines | select('match', 'incoming/(register|clerks|regions|quorum)$') | list }}"
    admit: >-
      {{ ['bailiwick', 'org', 'admit'] + cards + ['--policy'] | product(policies) | flatten + (region_options or '').split()
         + (['--register', 'incoming/register'] if 'incoming/register' in lists else [])
         + ['--clerk'] | product(bailiwick_clerks if 'incoming/clerks' in lists else []) | flatten
         + (['--needed', bailiwick_quorum | string] if 'incoming/quorum' in lists else [])
         + accept_options + bailiwick_admit_options | default([]) }}
  when: (cards + policies + lists) | length > 0
  block:
    - name: List the cards' codes
      ansible.builtin.command:
        argv: "{{ admit + ['--dry-run'] }}"
        chdir: "{{ organisation_folder }}"
      register: plan
      changed_when: false

    - name: Compare the codes
      ansible.builtin.pause:
        prompt: |-
          {{ plan.stderr }}
          {% if 'incoming/register' in lists %}
          Your register of authorities changes. {{ "The drill's keys are " ~ drill_keys | join(' and ') ~ '.' if drill_keys else '' }}
          {% endif %}
          {{ 'Anyone can make a card in any name. Does each owner have the code that is shown here? ' if cards else '' }}Type yes to continue
      register: answer
      failed_when: answer.user_input != 'yes'

    - name: Run `org admit`
      ansible.builtin.command:
        argv: "{{ admit + ['--yes'] }}"
        chdir: "{{ organisation_folder }}"
      changed_when: true

    - name: Note that the other organisation needs the new roster
      ansible.builtin.command:
        cmd: touch {{ roster_change }}
        chdir: "{{ organisation_folder }}"
      changed_when: true
      when: cards + policies + lists != ['incoming/register']

    - name: Remember the admitted files
      ansible.builtin.command:
        argv: "{{ ['cp', 'settings.toml'] + cards + policies + lists + ['applied'] }}"
        chdir: "{{ organisation_folder }}"
      register: admission
      changed_when: true

- name: Sign changed settings
  ansible.builtin.shell:
    cmd: bailiwick org renew && cp settings.toml applied
    chdir: "{{ organisation_folder }}"
  changed_when: true
  when: "'settings.toml' in pending.stdout_lines and admission is not changed"
