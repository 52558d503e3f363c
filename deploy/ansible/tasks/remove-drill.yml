- name: Remove the drill's members from the roster
  ansible.builtin.shell:
    cmd: bailiwick org remove {{ item }} --yes && touch {{ roster_change }} && rm applied/{{ item }}.card
    chdir: "{{ organisation_folder }}"
    removes: applied/{{ item }}.card
  loop: "{{ drill_members | map(attribute='name') | list }}"

- name: Delete their cards
  ansible.builtin.file:
    path: "{{ exchange }}/cards/{{ item }}.card"
    state: absent
  loop: "{{ drill_members | map(attribute='name') | list }}"
  become: false
  delegate_to: localhost
