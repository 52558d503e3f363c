//! Tests that a command which root runs leaves its files to the owner of the data folder.

use std::os::unix::fs::{MetadataExt, chown, symlink};
use std::{fs, io};

use bailiwick_daemon::data_folder::keeping_owner;
use bailiwick_daemon::failure::Failure;

const SERVICE_USER: u32 = 901;

#[test]
fn new_files_go_to_the_folders_owner_and_no_link_is_followed() -> io::Result<()> {
    let root = tempfile::tempdir()?;
    let path = |name: &str| root.path().join(name);
    let owner = |name: &str| fs::metadata(path(name)).map(|metadata| metadata.uid());

    for name in ["state", "outside"] {
        fs::create_dir(path(name))?;
    }

    fs::write(path("outside/one"), "")?;
    fs::write(path("outside/two"), "")?;
    assert_eq!(owner("outside")?, 0, "this test needs root");

    chown(path("state"), Some(SERVICE_USER), Some(SERVICE_USER))?;
    let outcome = keeping_owner::<()>(&path("state/data"), || {
        fs::create_dir_all(path("state/data/group"))
            .and_then(|()| fs::write(path("state/data/group/rows"), ""))
            .and_then(|()| symlink(path("outside"), path("state/data/link")))
            .and_then(|()| fs::hard_link(path("outside/two"), path("state/data/two")))
            .expect("written");
        Err(Failure::refused("stopped", "half-way", "try again"))
    });
    assert_eq!(outcome.expect_err("the command's failure").why, "half-way");

    for name in ["state/data", "state/data/group", "state/data/group/rows"] {
        assert_eq!(owner(name)?, SERVICE_USER, "{name}");
    }

    for name in ["outside", "outside/one", "outside/two"] {
        assert_eq!(owner(name)?, 0, "{name}");
    }

    Ok(())
}
