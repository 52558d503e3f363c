# Does one organisation's part of docs/install.md. Each run goes as far as the other organisation's roster allows, and says
# what comes next. README.md explains the runs.

# The roles use the same folder, system user and ports.
- name: Check that each machine has one role
  hosts: all
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Refuse a machine with two roles
      vars:
        services: [vault, approver, edge, desk, routine]
        own_roles: "{{ group_names | intersect(services + ['administrator', 'people']) | sort }}"
        servers: "{{ groups | dict2items | selectattr('key', 'in', services) | map(attribute='value') | flatten | unique }}"
        same_machine: >-
          {{ servers | map('extract', hostvars) | selectattr('login_address', 'eq', login_address)
             | map(attribute='inventory_hostname') | list if inventory_hostname in servers else [] }}
      ansible.builtin.fail:
        msg: >-
          {{ inventory_hostname ~ ' is in the groups ' ~ own_roles | join(' and ') if own_roles | length > 1
          else same_machine | join(' and ') ~ ' have the same address' }},
          but a machine can have only one role. Give each role a virtual machine of its own
          (docs/install.md, "The smallest installation").
      when: own_roles | length > 1 or same_machine | length > 1

- name: Make the keys and cards
  hosts: all
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Install the package
      ansible.builtin.import_tasks: tasks/package.yml
      vars: {replaces_installed: false}

    - name: Make the folders for the public files
      ansible.builtin.file:
        path: "{{ exchange }}/{{ item }}"
        state: directory
        mode: "0755"
      loop: [cards, in, out]
      when: (exchange ~ '/' ~ item) is not directory
      delegate_to: localhost
      run_once: true

    - name: Make a card
      ansible.builtin.include_tasks: tasks/card.yml
      when: inventory_hostname != administrator

    - name: Prepare the drill
      ansible.builtin.include_tasks: tasks/drill.yml
      when: runs_drill

    # Only the playbook writes drill.public, so a drill that was set up by hand stays.
    - name: Delete the keys of a drill that has left the inventory
      ansible.builtin.shell:
        cmd: >-
          systemctl disable --now bailiwick-drill.timer &&
          rm -rf {{ drill_home }} officer-drill.key drill.toml drill.public
        chdir: /etc/bailiwick
        removes: drill.public
      become: true
      when: "'desk' in group_names and bailiwick_drill is not defined"

- name: Sign the roster and the bundle
  hosts: administrator
  gather_facts: false
  any_errors_fatal: true
  become: true
  tasks:
    - name: Remove a drill that has left the inventory
      ansible.builtin.include_tasks: tasks/remove-drill.yml
      when: bailiwick_drill is not defined and drill_file is file and (exchange ~ '/cards/drill-recipient.card') is file

    - name: Create the organisation, and choose its settings
      ansible.builtin.import_tasks: tasks/organisation.yml

    - name: Check that the drill's keys have come with the roster
      ansible.builtin.fail:
        msg: "{{ drill_file }} is missing, or has no keys. The provider sends it with its first roster."
      when: bailiwick_drill is defined and not drill_keys and pending.stdout is search('[.]roster')

    - name: Admit the cards and policies
      ansible.builtin.import_tasks: tasks/admit.yml

    - name: Swap the rosters
      ansible.builtin.import_tasks: tasks/rosters.yml

    - name: Set up the rehearsal
      ansible.builtin.include_tasks: tasks/rehearsal.yml
      when: has_bundle and bailiwick_rehearsal is defined

# The routine machine then initialises the cluster, and has keys certified once the other organisation's approvers run.
- name: Hand out the bundle, and join
  hosts: vault:approver:edge:desk:routine:people
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Stop until there is a bundle
      ansible.builtin.meta: end_play
      when: not hostvars[administrator].has_bundle

    - name: Join
      ansible.builtin.import_tasks: tasks/join.yml

    - name: Set up the desk
      ansible.builtin.include_tasks: {file: tasks/desk.yml, apply: {become: true}}
      when: member_role == 'desk'

    - name: Choose a new approver's wrapping key
      ansible.builtin.include_tasks: {file: tasks/first-wrapping.yml, apply: {become: true}}
      when: not is_person and has_wrapping

    - name: Start
      ansible.builtin.import_tasks: tasks/start.yml
      when: not is_person

    - name: Invite people
      ansible.builtin.include_tasks: tasks/invite.yml
      when: bailiwick_invite is defined

- name: Bring changed settings into force
  hosts: vault:approver:edge:desk
  order: inventory
  serial: 1
  gather_facts: false
  any_errors_fatal: true
  become: true
  tasks:
    - name: Change an approver's wrapping key
      ansible.builtin.include_tasks: tasks/change-wrapping.yml
      when: starting.stdout_lines is defined and has_wrapping

    - name: Restart the machine's services
      ansible.builtin.include_tasks: tasks/apply-settings.yml
      when: "'outdated' in starting.stdout_lines | default([]) or new_wrapping | default({}) is changed"

- name: Check the backups
  hosts: routine
  gather_facts: false
  any_errors_fatal: true
  become: true
  tasks:
    - name: Wait for the backups
      ansible.builtin.include_tasks: tasks/await-backups.yml
      when: hostvars[administrator].has_bundle

- name: Say what comes next
  hosts: administrator
  gather_facts: false
  tasks:
    - name: Write the jobs for Prometheus
      ansible.builtin.template:
        src: scrape-jobs.yml.j2
        dest: "{{ exchange }}/scrape-jobs.yml"
        mode: "0644"
      delegate_to: localhost

    # The playbook cannot see whether a roster was sent, so it says since when that is due.
    - name: Look up when the roster has changed
      ansible.builtin.command:
        cmd: date --utc --reference {{ roster_change }} '+%F %R UTC'
        chdir: "{{ organisation_folder }}"
      become: true
      register: changed_at
      changed_when: false
      failed_when: false

    - name: Next step
      ansible.builtin.debug:
        msg: >-
          {{ 'Send ' ~ exchange ~ '/out/' ~ bailiwick_organisation ~ '.roster to the other organisation,'
             ~ ' unless you have done so since ' ~ changed_at.stdout ~ '.' if changed_at.rc == 0 else '' -}}
          {{ ' Send drill.public from that folder too.' if is_provider and drill_keys and not has_bundle else '' }}
          {{ 'Give ' ~ exchange ~ '/out/' ~ bailiwick_organisation ~ '.bundle, and the code ' ~ organisation_code ~ ', to everybody who sent you a card.'
             ~ ' They also need the digest ' ~ organisation_digest ~ '.'
             if has_bundle else 'Put their next roster into ' ~ exchange ~ '/in, and run this playbook again.' }}
