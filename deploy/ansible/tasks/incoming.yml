# Brings the files in `own_files`, and the other organisation's roster, to the administrator's machine.
- name: Make the folders for incoming files
  ansible.builtin.file:
    path: "{{ organisation_folder }}/{{ item }}"
    state: directory
    mode: "0755"
  loop: [incoming, applied]

- name: Copy the incoming files
  ansible.builtin.copy:
    src: "{{ item }}"
    dest: "{{ organisation_folder }}/incoming/"
    mode: "0644"
  loop: "{{ own_files + query('ansible.builtin.fileglob', exchange ~ '/in/*.roster') }}"
  loop_control:
    label: "{{ item | basename }}"

# Every command of `org` signs a new version, so each file is given to one only once.
- name: Find the files that are new or have changed
  ansible.builtin.shell:
    cmd: for file in incoming/* settings.toml; do cmp --silent "$file" "applied/${file#*/}" || echo "$file"; done
    chdir: "{{ organisation_folder }}"
  register: pending
  changed_when: false
