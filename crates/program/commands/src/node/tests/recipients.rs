//! Tests the profile that a recipient gets when it joins.

use bailiwick_casework::profile::Profile;

use super::{card, command, set_up};

#[test]
fn every_recipient_follows_its_bundles_desk() {
    let folder = tempfile::tempdir().unwrap();
    let root = folder.path();
    set_up(root);

    let admit = |card: String| {
        for line in [
            &format!("org admit --yes --dir @p {card}"),
            "org trust @p/p.roster --yes --dir @c",
            "org trust @c/c.roster --yes --dir @p",
            "node join @p/p.bundle --yes --dir @answers",
        ] {
            command(root, line).unwrap();
        }
    };

    let profile = root.join("answers/profile.toml");
    let desk = || Profile::load(&profile).unwrap().desk;

    admit(card(root, "recipient", "answers", ""));
    assert_eq!(desk(), None);
    admit(card(root, "desk", "d1", " --address desk.example.org"));
    assert_eq!(desk().as_deref(), Some("https://desk.example.org:7420"));

    for line in ["", "desk = true"] {
        std::fs::write(
            &profile,
            format!("bundle = \"organisation.bundle\"\n{line}\n"),
        )
        .unwrap();
        assert_eq!(desk().as_deref(), Some("https://desk.example.org:7420"));
    }
}
