//! `bailiwick operator signers`: shows whose signatures a jurisdiction accepts on commands that
//! destroy or unlock data. If it requires none yet, the command prints the steps to change that.

use bailiwick_client::signing::read_root;
use bailiwick_commands::options::GlobalOptions;
use bailiwick_daemon::failure::Failure;
use bailiwick_envelope::IdentityKey;
use bailiwick_envelope::signers::Right;
use bailiwick_service::failure::OrFail;
use bailiwick_types::{Jurisdiction, Name, ShardId};

/// Runs `bailiwick operator signers`.
///
/// # Errors
/// [`Failure`] when the cluster refuses or does not answer.
pub(super) fn run(jurisdiction: Jurisdiction, global: &GlobalOptions) -> Result<(), Failure> {
    global.with_caller(async |caller| {
        let root = read_root(&caller.cluster, ShardId::home(jurisdiction))
            .await
            .or_fail(format!("could not read the signers of {jurisdiction}"))?
            .root;
        let own = caller.profile.signing_key()?.as_ref().map(IdentityKey::of);

        let mut fields = vec![("jurisdiction", jurisdiction.to_string())];
        let Some(root) = root.as_ref().filter(|root| root.requires_signatures) else {
            fields.push(("signatures", "not required".to_owned()));
            caller.output.fields(&fields);
            for line in steps(&caller.profile.name, own, root.is_some()).lines() {
                caller.output.say(line);
            }
            return Ok(());
        };

        let names = |right| {
            let mut names: Vec<&str> = root
                .signers
                .with(right)
                .map(|signer| signer.name.as_str())
                .collect();
            names.dedup();

            if names.is_empty() {
                "none".to_owned()
            } else {
                names.join(", ")
            }
        };

        let signs_as = match own.map(|key| root.signers.owner(Right::Operator, &key)) {
            Some(Some(name)) => format!("signs as {name}"),
            Some(None) => "has a key that is not listed".to_owned(),
            None => "has no signing_key".to_owned(),
        };

        fields.extend([
            ("signatures", "required".to_owned()),
            ("operators", names(Right::Operator)),
            ("intakes", names(Right::Intake)),
            ("edges", names(Right::Edge)),
            (
                "unfreeze signers",
                root.signers.unfreeze_signers.to_string(),
            ),
            ("this profile", signs_as),
            ("digest", root.digest().to_string()),
        ]);
        caller.output.fields(&fields);

        Ok(())
    })
}

/// Describes how to make a jurisdiction require signatures on commands that destroy or unlock data.
/// `has_rosters` says whether a quorum of each committee has already sent the vaults its list of
/// trusted members.
fn steps(person: &Name, own: Option<IdentityKey>, has_rosters: bool) -> String {
    let key = own.map_or("PUBLIC KEY".to_owned(), |key| key.to_string());
    let mut steps = format!(
        r#"
To require signatures:
1. Each operator and each intake service makes a key, and names the file as
   `signing_key` in its profile or configuration:
     bailiwick key generate identity --out signing.key
2. Both organisations add the public keys to this jurisdiction in their
   approvers' trust files, and restart the approvers:
     [[jurisdictions.operators]]
     person = "{person}"
     key = "{key}"
     [[jurisdictions.intakes]]
     name = "NAME"
     key = "PUBLIC KEY"
"#
    );
    if !has_rosters {
        steps.push_str(
            "3. Upgrade all vaults and approvers, and certify keys if there are none yet.\n",
        );
    }

    steps
}
