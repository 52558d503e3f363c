# The file `invited` lists the people who have had their invitation.
- name: Invite the console's people
  ansible.builtin.shell: |
    set -e
    for person in {{ bailiwick_invite | map('quote') | join(' ') }}; do
      grep --quiet --no-messages --line-regexp --fixed-strings "$person" /etc/bailiwick/invited && continue
      bailiwick console invite "$person" --keep-passkeys {{ '--signs' if member_role == 'desk' else '' }} --config {{ console_config }}
      echo "$person" >>/etc/bailiwick/invited
    done
  become: true
  register: invitations
  changed_when: invitations.stdout | length > 0

- name: Show the invitations
  ansible.builtin.debug:
    var: invitations.stdout_lines
  when: invitations is changed
