- name: Install the mail programs
  ansible.builtin.apt:
    name: [isync, msmtp, ca-certificates]
    cache_valid_time: 86400
  when: bailiwick_package | default('') | length > 0

- name: Look up the mail service's user
  ansible.builtin.command: id -u bailiwick-mail
  register: mail_user
  changed_when: false

- name: Write the mail programs' settings
  ansible.builtin.copy:
    content: |
      {{ lookup('ansible.builtin.file', playbook_dir ~ '/../mail/' ~ item)
         | replace('mail.example.org', bailiwick_mail.server) | replace('mx.example.org', bailiwick_mail.authserv_id)
         | replace('legal@example.org', bailiwick_mail.address if item == 'mail.env' else bailiwick_mail.user) }}
    dest: /etc/bailiwick-mail/{{ item }}
    group: bailiwick-mail
    mode: "0640"
  loop: [mail.env, mbsyncrc, msmtprc]

- name: Copy the mailbox's password
  ansible.builtin.copy:
    src: "{{ [inventory_dir, bailiwick_mail.password_file] | path_join }}"
    dest: /etc/bailiwick-mail/password
    group: bailiwick-mail
    mode: "0640"
  diff: false

- name: Delete the e-mails that the desk has taken after 30 days
  ansible.builtin.copy:
    src: "{{ playbook_dir }}/../mail/bailiwick-mail.tmpfiles"
    dest: /etc/tmpfiles.d/bailiwick-mail.conf
    mode: "0644"
    force: false
