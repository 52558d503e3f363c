- name: Connect the desk to the mailbox
  ansible.builtin.include_tasks: mail.yml
  when: bailiwick_mail is defined

- name: Prepare the desk's backup
  when: has_desk_backup
  block:
    # The playbook does not make the folder, because it would then be on the desk's own disk.
    - name: Give the desk the backup's folder
      ansible.builtin.shell: |
        [ -d {{ desk_backup_folder }} ] || { echo Mount a disk that survives this machine at {{ desk_backup_folder }}. >&2; exit 1; }
        chown --changes bailiwick {{ desk_backup_folder }}
      register: owner
      changed_when: owner.stdout | length > 0

    - name: Copy the desk's backup key
      ansible.builtin.copy:
        content: "{{ hostvars[administrator].desk_writer.stdout_lines | join | b64decode }}"
        dest: /etc/bailiwick/desk-backup.writer
        owner: bailiwick
        mode: "0600"
      no_log: true

- name: Write the settings of the desk and its recipient
  vars:
    letters: |
      {% if bailiwick_letterhead is defined %}
      letterhead = {{ bailiwick_letterhead | to_json(ensure_ascii=false) }}
      {% endif %}
      {% if bailiwick_signatory is defined %}
      signatory = {{ bailiwick_signatory | to_json(ensure_ascii=false) }}
      {% endif %}
    services: |
      {% if bailiwick_mail is defined %}
      mail = { socket = "/run/bailiwick-mail/mail.sock", user = {{ mail_user.stdout }} }
      {% endif %}
      {% if has_desk_backup %}
      backup = { key = "desk-backup.writer", folder = "{{ desk_backup_folder }}" }
      {% endif %}
      {% for key, value in (bailiwick_notices | default({})).items() %}
      notices.{{ key }} = {{ value | to_json }}
      {% endfor %}
  ansible.builtin.blockinfile:
    path: "{{ item }}"
    block: "{{ [letters, services if item == service_config else ''] | select | join }}"
    insertbefore: BOF
    marker: "# {mark} of the settings from the Ansible inventory"
    validate: python3 -c "import sys, tomllib; tomllib.load(open(sys.argv[1], 'rb'))" %s
  loop: "{{ [service_config] + ([answers_profile] if bailiwick_answers is defined else []) }}"

- name: Let the console download answers
  ansible.builtin.lineinfile:
    path: "{{ console_config }}"
    regexp: ^packages *=
    line: packages = "/run/bailiwick-answers/answers.sock"
    insertbefore: BOF
  when: bailiwick_answers is defined
