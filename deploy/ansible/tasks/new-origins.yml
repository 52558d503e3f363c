- name: Read the settings
  ansible.builtin.command:
    cmd: cat settings.toml
    chdir: "{{ organisation_folder }}"
  register: settings
  changed_when: false

# The file may come from the other organisation, so only the two expected lines of it reach the settings.
- name: List the new origins that the settings lack
  vars:
    lines: "{{ item.trust.splitlines() | select('match', '(origin|continues) = ') | list }}"
  ansible.builtin.set_fact:
    losses: "{{ losses | default([]) + [{'code': item.jurisdiction, 'says': item.says, 'lines': lines}] }}"
  loop: "{{ lookup('ansible.builtin.file', loss_file) | from_json }}"
  loop_control:
    label: "{{ item.jurisdiction }}"
  when: item.jurisdiction is match('[A-Z0-9-]+$') and lines | difference(settings.stdout_lines) | length > 0

- name: Accept them
  when: losses is defined
  block:
    - name: Confirm the loss
      ansible.builtin.pause:
        prompt: |-
          {% for loss in losses %}
          {{ loss.says }}
          [{{ loss.code }}]
          {% for line in loss.lines %}
          {{ line }}
          {% endfor %}
          {% endfor %}
          These logs end, and continue under a new origin. Type yes to continue
      register: consent
      failed_when: consent.user_input != 'yes'

    - name: Write the settings
      ansible.builtin.blockinfile:
        path: "{{ organisation_folder }}/settings.toml"
        block: |
          [{{ item.code }}]
          {% for line in item.lines %}
          {{ line }}
          {% endfor %}
        marker: "# {mark} of the new origin of {{ item.code }}"
        validate: python3 -c "import sys, tomllib; tomllib.load(open(sys.argv[1], 'rb'))" %s
      loop: "{{ losses }}"
      loop_control:
        label: "{{ item.code }}"

- name: Sign changed settings
  ansible.builtin.shell:
    cmd: cmp --silent settings.toml applied/settings.toml || { bailiwick org renew && cp settings.toml applied && echo signed; }
    chdir: "{{ organisation_folder }}"
  register: signing
  changed_when: "'signed' in signing.stdout_lines"

- name: Fetch the bundle
  ansible.builtin.fetch:
    src: "{{ organisation_folder }}/{{ bailiwick_organisation }}.bundle"
    dest: "{{ exchange }}/out/"
    flat: true
