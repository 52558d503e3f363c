# Makes this machine's keys, and brings its public card to your own machine. The command keeps existing keys.
- name: Run `node init`
  ansible.builtin.shell: |
    bailiwick node init {{ ([member_role, inventory_hostname] + card_options) | map('quote') | join(' ') }} \
      --dir {{ member_folder }} --out {{ member_folder }}/own.card >&2 && cat {{ member_folder }}/own.card
  become: "{{ not is_person }}"
  register: card
  changed_when: false

- name: Keep the card
  ansible.builtin.copy:
    content: "{{ card.stdout }}\n"
    dest: "{{ exchange }}/cards/{{ inventory_hostname }}.card"
    mode: "0644"
  become: false
  delegate_to: localhost
  when: lookup('ansible.builtin.file', exchange ~ '/cards/' ~ inventory_hostname ~ '.card', errors='ignore') != card.stdout
