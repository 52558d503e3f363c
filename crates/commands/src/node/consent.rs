//! `bailiwick node consent`: the operator of an approver or an edge consents to a new key for the
//! organisation. The first run starts the delay on this machine's clock, and a run after it writes the
//! consent.

use std::path::PathBuf;

use bailiwick_casework::files::parse;
use bailiwick_ceremony::Wait;
use bailiwick_service::failure::{Failure, ForFile};
use bailiwick_service::files::{read_secret, read_signing_key};
use bailiwick_threshold::DecapsulationKey;
use clap::Args;

use crate::org::folder::{refusal, write_public};
use crate::org::succession::{NO_CONSENT, RequestOptions};
use crate::output::{Output, note};

/// The file in the member's folder that has the [`Wait`]. The service cannot write there.
pub(super) const WAIT_FILE: &str = "succession.toml";

/// `bailiwick node consent`.
#[derive(Clone, Debug, Args)]
pub struct ConsentOptions {
    /// The request and its code.
    #[command(flatten)]
    pub request: RequestOptions,
    /// The folder that `bailiwick node init` used.
    #[arg(long, value_name = "FOLDER")]
    pub dir: Option<PathBuf>,
    /// The file for the consent; NAME.consent by default.
    #[arg(long, value_name = "FILE")]
    pub out: Option<PathBuf>,
}

pub(super) fn run(options: &ConsentOptions, output: Output) -> Result<(), Failure> {
    let joined = super::join::open(options.dir.as_deref())?;
    // A bundle that has arrived in the folder may be the old key's veto.
    joined.refresh()?;
    let bundle = joined.accepted()?;
    let name = &joined.node.name;
    let request = options.request.read()?;
    (bundle.check_request(&request, name, joined.node.identity)).map_err(refusal(NO_CONSENT))?;
    options
        .request
        .compare(&request, &bundle.own.organisation)?;
    let now = bailiwick_client::now();
    let path = joined.folder.join(WAIT_FILE);
    let earlier: Option<Wait> = (path.exists())
        .then(|| parse(&path, |text| toml::from_str(text)))
        .transpose()?;
    let Some(wait) = earlier.filter(|wait| wait.is_for(&request, now)) else {
        let wait = Wait::start(&request, now);
        write_public(&path, &toml::to_string(&wait).for_file(&path)?)?;
        output.fields(&[("waiting", format!("until {}", wait.ends()))]);
        note(
            "Tell the holder of the old key, who can veto with `bailiwick org renew`. The other \
             organisation must accept that roster before the bundle is handed out, or the machines may \
             be split between two keys. Run this command again when the time has passed.",
        );
        return Ok(());
    };
    let paths = joined.paths();
    let signing = read_signing_key(&paths.identity_key).for_file(&paths.identity_key)?;
    let seed = read_secret(&paths.encryption_key).for_file(&paths.encryption_key)?;
    let keys = (&signing, &DecapsulationKey::from_bytes(&seed));
    let text = bundle
        .consent(
            &request,
            &wait,
            name,
            keys,
            now,
            &mut bailiwick_random::rng(),
        )
        .map_err(refusal(NO_CONSENT))?;
    let out = (options.out.clone()).unwrap_or_else(|| format!("{name}.consent").into());
    write_public(&out, &text)?;
    output.fields(&[("consent", out.display().to_string())]);
    Ok(())
}
