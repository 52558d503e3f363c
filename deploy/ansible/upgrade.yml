# Upgrades one organisation's machines, one at a time and in the order of docs/upgrading.md. It stops at the first machine that does
# not become ready. A second run goes on from there.

- name: Upgrade the services
  hosts: vault:approver:edge:desk:routine
  order: inventory
  serial: 1
  gather_facts: false
  any_errors_fatal: true
  become: true
  tasks:
    - name: Install the package
      ansible.builtin.import_tasks: tasks/package.yml
      vars: {replaces_installed: true}

    # A process keeps the file from which it was started, even after a package has replaced it.
    - name: Find the units that still run an older program
      ansible.builtin.shell: |
        for unit in {{ service_unit }} bailiwick-console.service bailiwick-answers.service bailiwick-mail.service; do
          process=$(systemctl show --property MainPID --value "$unit")
          case $(readlink "/proc/$process/exe") in *" (deleted)") echo "$unit" ;; esac
        done
      register: outdated
      changed_when: false

    - name: Restart them
      ansible.builtin.import_tasks: tasks/restart.yml
      vars: {outdated_units: "{{ outdated.stdout_lines }}"}
      when: outdated.stdout_lines | length > 0

    - name: Wait until the service is ready
      ansible.builtin.import_tasks: tasks/ready.yml

- name: Upgrade the remaining machines
  hosts: people:administrator
  gather_facts: false
  tasks:
    - name: Install the package
      ansible.builtin.import_tasks: tasks/package.yml
      vars: {replaces_installed: true}
