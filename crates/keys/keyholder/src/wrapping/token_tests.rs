//! Tests the use of PKCS#11 tokens, with SoftHSM and with the rules that other tokens have.

use cryptoki::context::Function;
use cryptoki::error::{Error, RvError};
use cryptoki::object::{Attribute, KeyType};

use super::*;

fn token_key(folder: &Path, module: &Path, token: &str) -> TokenKey {
    TokenKey {
        module: module.to_owned(),
        token: token.to_owned(),
        key: "wrapping".to_owned(),
        pin_file: folder.join("pin"),
    }
}

#[test]
fn a_token_that_refuses_a_generic_secret_gets_an_hmac_key() {
    let key = token_key(Path::new(""), Path::new(""), "YubiHSM");
    let refuse = |code| Err(Error::Pkcs11(code, Function::GenerateKey));
    let made = key.generate_key(|template| {
        if !template.contains(&Attribute::KeyType(KeyType::SHA256_HMAC)) {
            refuse(RvError::AttributeValueInvalid)
        } else if template
            .iter()
            .any(|part| matches!(part, Attribute::ValueLen(_)))
        {
            refuse(RvError::AttributeTypeInvalid)
        } else {
            Ok(template.contains(&Attribute::Extractable(false)))
        }
    });
    assert!(made.expect("a key"), "the key can be exported");

    let mut attempts = 0;
    let failed = key.generate_key(|_| {
        attempts += 1;
        refuse(RvError::DeviceError)
    });
    assert!(failed.is_err() && attempts == 1, "{attempts}");
}

/// SoftHSM finds its tokens through the environment, so the test runs itself in a child process.
#[cfg(feature = "tools")]
#[test]
fn keys_move_between_tokens_and_no_use_leaves_anything_open() {
    use std::process::Command;

    use super::change_tests::Approver;

    const CHILD: &str = "BAILIWICK_TOKENS_IN";
    let unpacked = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../target/tools/softhsm/usr");
    let root = if unpacked.exists() {
        unpacked
    } else {
        "/usr".into()
    };

    let module = root.join("lib/softhsm/libsofthsm2.so");
    let Some(folder) = std::env::var_os(CHILD).map(PathBuf::from) else {
        let folder = tempfile::tempdir().expect("a folder");
        let [tokens, config] = ["tokens", "softhsm2.conf"].map(|name| folder.path().join(name));
        std::fs::create_dir(&tokens).expect("made");

        let setting = format!("directories.tokendir = {}\n", tokens.display());
        std::fs::write(&config, setting).expect("written");
        std::fs::write(folder.path().join("pin"), "4321\n").expect("written");

        let run = |command: &mut Command| {
            let output = command
                .env("SOFTHSM2_CONF", &config)
                .output()
                .expect("`bash .ci/tools` unpacks SoftHSM");
            assert!(output.status.success(), "{output:?}");
            String::from_utf8_lossy(&output.stdout).into_owned()
        };

        for label in ["first", "second"] {
            run(Command::new(root.join("bin/softhsm2-util"))
                .args(["--init-token", "--free", "--label", label])
                .args(["--so-pin", "8765", "--pin", "4321", "--module"])
                .arg(&module));
        }

        let printed = run(Command::new(std::env::current_exe().expect("this program"))
            .arg("keys_move_between_tokens")
            .env(CHILD, folder.path()));
        assert!(printed.contains("1 passed"), "{printed}");
        return;
    };

    let token = |label| MasterSource::Token(token_key(&folder, &module, label));
    let mut approver = Approver::at(&folder);
    let (before, mut master) = approver.fill();
    for next in [
        token("first"),
        approver.new.clone(),
        token("first"),
        token("second"),
    ] {
        approver.new = next;
        approver.change_key();
        approver.assert_changed(&before, &master);
        master = Wrapping::reopen(&approver.data, &approver.new).expect("opens");
        approver.old = approver.new.clone();
    }

    let reopen = || Wrapping::reopen(&approver.data, &approver.new);
    let open_files = || {
        files::entries(Path::new("/proc/self/fd"))
            .expect("listed")
            .len()
    };
    let at_first = open_files();

    for _ in 0..50 {
        reopen().expect("opens");
    }

    assert_eq!(open_files(), at_first);
    let maps = std::fs::read_to_string("/proc/self/maps").expect("read");
    assert!(maps.contains("libsofthsm2"), "the library was unloaded");

    // A token that is taken away is missed at once, and found again when it is back.
    let [tokens, away] = ["tokens", "away"].map(|name| folder.join(name));
    std::fs::rename(&tokens, &away).expect("moved");
    std::fs::create_dir(&tokens).expect("made");
    assert!(reopen().is_err());

    std::fs::rename(&away, &tokens).expect("moved");
    reopen().expect("opens");
}
