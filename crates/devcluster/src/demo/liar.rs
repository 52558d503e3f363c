//! `bailiwick demo-liar`: an approver that returns wrong values, to show that it is noticed.
//!
//! It is an ordinary approver whose sealed partials are replaced on their way out by a body of
//! invented values, signed with its own identity key and sealed to the recipient. That is all that
//! whoever runs a member's machine can do: it needs no other secret, and it makes no wrong record
//! open.

use std::path::PathBuf;
use std::sync::Arc;

use bailiwick_approver::config::ApproverConfig;
use bailiwick_approver::{ApproverOptions, Outgoing};
use bailiwick_casework::keys::RecipientCard;
use bailiwick_commands::serving::{self, ServiceOptions};
use bailiwick_envelope::release::{PartialBody, RecordValues, SealedPartial};
use bailiwick_envelope::request::Recipient;
use bailiwick_envelope::{Canonical, Encoder, SigningKey};
use bailiwick_service::failure::{Failure, ForFile};
use bailiwick_service::files::read_signing_key;
use bailiwick_threshold::hpke;
use bailiwick_types::Threshold;
use clap::Args;

/// `bailiwick demo-liar`.
#[derive(Clone, Debug, Args)]
pub struct LiarOptions {
    /// The service's options.
    #[command(flatten)]
    pub service: ServiceOptions,
    /// The card of the recipient that the wrong values are sealed to.
    #[arg(long, value_name = "FILE")]
    pub recipient: PathBuf,
}

/// How many records the liar invents values for: more than the demonstration selects.
const INVENTED_RECORDS: u32 = 64;

/// Runs the verb.
///
/// # Errors
/// [`Failure`] when its configuration, its key, the recipient's card or the approver fails.
pub fn run(options: &LiarOptions) -> Result<(), Failure> {
    let config = serving::load(&options.service, ApproverConfig::load)?;
    let key = read_signing_key(&config.identity_key).for_file(&config.identity_key)?;
    let recipient = RecipientCard::load(&options.recipient)?;
    let lie = move |outgoing: Outgoing| invent(&outgoing, &recipient, &key);
    let lies = ApproverOptions {
        tamper: Some(Arc::new(lie)),
    };
    serving::run("approver", &options.service, |stop| {
        bailiwick_approver::run(config, lies, stop)
    })
}

/// The member's part with invented values: one for every record and every holder set of its slot.
fn invent(outgoing: &Outgoing, recipient: &Recipient, key: &SigningKey) -> SealedPartial {
    let place = outgoing.sealed.place;
    let threshold = Threshold::new(2, 3).expect("the development cluster's committees");
    let sets: Vec<_> = threshold
        .holder_sets()
        .into_iter()
        .filter(|set| set.contains(place.slot))
        .collect();
    let records = (0..outgoing.count.min(INVENTED_RECORDS)).map(|index| RecordValues {
        index,
        values: sets.iter().map(|set| (*set, rand::random())).collect(),
    });
    let body = PartialBody {
        place,
        selection: outgoing.selection,
        roster: 0,
        records: records.collect(),
    };
    let mut plaintext = Encoder::new();
    plaintext.list(|e| body.encode(e)).bytes(&body.sign(key).0);
    match hpke::seal(
        &mut rand::rng(),
        &recipient.key,
        &place.info(),
        plaintext.as_bytes(),
    ) {
        Ok(sealed) => SealedPartial { place, sealed },
        Err(_) => outgoing.sealed.clone(),
    }
}
