# Makes this machine's keys, and brings their public cards to your own machine. The command keeps existing keys.
- name: Run `node init`
  ansible.builtin.shell: |
    set -e
    {% if item.user is defined %}
    [ -d {{ item.home }} ] || install -d -o {{ item.user }} -g {{ item.user }} {{ item.home }}
    {% endif %}
    {{ as_member }} bailiwick node init {{ ([item.role, item.name] + item.options) | map('quote') | join(' ') }} --dir {{ item.folder }} --out -
  become: "{{ not is_person }}"
  loop: "{{ members }}"
  loop_control:
    label: "{{ item.name }}"
  register: made
  changed_when: false

- name: Keep the cards
  vars:
    card_file: "{{ exchange }}/cards/{{ item.item.name }}.card"
  ansible.builtin.copy:
    content: "{{ item.stdout }}\n"
    dest: "{{ card_file }}"
    mode: "0644"
  become: false
  delegate_to: localhost
  loop: "{{ made.results }}"
  loop_control:
    label: "{{ item.item.name }}"
  when: card_file is not file or lookup('ansible.builtin.file', card_file) != item.stdout
