//! Plays both organisations of a development cluster, with the same steps as `bailiwick org` and
//! `bailiwick node`. Here one process has all keys, so no code needs to be compared.

use std::path::{Path, PathBuf};

use anyhow::Context;
use bailiwick_ceremony::authority::{new_tls_key, signing_request};
use bailiwick_ceremony::{
    Bundle, Card, EncryptionKey, Kind, Organisation, OwnFiles, Passkey, ServedJurisdiction,
};
use bailiwick_commands::org::folder::PROVIDER_SETTINGS;
use bailiwick_daemon::config::NOTE_KEY;
use bailiwick_daemon::files::{self, read_secret, write_secret};
use bailiwick_envelope::{IdentityKey, SigningKey};
use bailiwick_release_checks::TrustFile;
use bailiwick_threshold::DecapsulationKey;
use bailiwick_types::{Role, Timestamp};

use super::{Maker, local};
use crate::layout::{
    AUDITOR, BACKEND, CLERK, COLLEAGUE, EDGE, INTAKE, JURISDICTIONS, OPERATOR, RECIPIENT,
    SECOND_OPERATOR, TRUST_DOMAIN, VAULTS, approver, jurisdiction, name, organisation, reviewers,
};
use crate::passkeys::DevelopmentPasskey;
use crate::people::{self, PANEL, PANEL_KEY};
use crate::policies::{ABROAD, policy, policy_abroad};

/// Both organisations' settings. The budgets are generous, and approvals count at once, so that a
/// newcomer sees the answer without waiting.
const SETTINGS: &str = "
second_look = { minutes = 0 }

[budget]
records_per_request = 100000
records_per_day = 1000000

[budget.orders]
requests_per_authority_day = 10000
requests_per_officer_day = 10000
subjects_per_authority_day = 50000
subjects_per_officer_day = 50000
";

impl Maker {
    /// Makes everybody's keys, and returns the bundles of the provider and of its counsel.
    pub(super) fn bundles(&self, now: Timestamp) -> anyhow::Result<[Bundle; 2]> {
        let rng = &mut bailiwick_random::rng();
        let own = OwnFiles {
            settings: SETTINGS.to_owned(),
            register: Some(people::register(|id| identity_key(&self.key(id.as_str())))?),
            revocations: None,
        };

        let providers_own = OwnFiles {
            settings: format!("{PROVIDER_SETTINGS}{SETTINGS}"),
            ..own.clone()
        };

        let mut provider = self.organisation(Role::Workflow, now)?;
        let mut counsel = self.organisation(Role::LegalReview, now)?;
        provider.admit(self.services_and_staff()?, now, rng)?;

        for clerk in [CLERK, COLLEAGUE] {
            provider.admit_clerk(name(clerk));
        }

        for person in PANEL
            .map(|(_, person)| person)
            .into_iter()
            .chain([CLERK, COLLEAGUE])
        {
            provider.admit_passkey(self.passkey(person)?)?;
        }

        for (code, region, authority) in JURISDICTIONS {
            let served = ServedJurisdiction {
                code: jurisdiction(code),
                regions: vec![name(region)],
                replicas: 3,
                partitions: 1,
                policy: if self.searches_abroad && code == ABROAD {
                    policy_abroad(authority)
                } else {
                    policy(code, authority)
                },
            };
            provider.serve(served, None, rng)?;
        }

        provider.accept(provider.examine(&counsel.publish(&own, now, rng)?.roster)?);
        let published = provider.publish(&providers_own, now, rng)?;
        counsel.accept(counsel.examine(&published.roster)?);

        let bundles = published
            .bundle
            .zip(counsel.publish(&own, now, rng)?.bundle);
        Ok(bundles.context("both rosters were accepted")?.into())
    }

    /// Writes the trust file, the policies, the register, the pseudonym keys and the recipient's
    /// card, which all services share here. The TLS files come from [`crate::certificates`]
    /// instead.
    pub(super) fn unpack(&self, bundle: &Bundle) -> anyhow::Result<()> {
        TrustFile::parse(&bundle.trust).context("the trust file just made")?;
        let desk = bundle.own.member(&name(INTAKE)).context("the desk")?;
        let key = DecapsulationKey::from_bytes(&*read_secret(&self.key(PANEL_KEY))?);
        for file in bundle.unpack(desk, Some(&key))? {
            let path = self.root.join(&file.path);
            if file.path.ends_with(".key") {
                files::place(&path, file.content.as_bytes())?;
            } else if !file.path.starts_with("tls/") {
                std::fs::write(&path, file.content.as_bytes())?;
            }
        }
        Ok(())
    }

    /// Creates an organisation with its approvers and reviewers.
    fn organisation(&self, role: Role, now: Timestamp) -> anyhow::Result<Organisation> {
        let rng = &mut bailiwick_random::rng();
        let title = name(organisation(role));
        let mut made = Organisation::create(title, role, name(TRUST_DOMAIN), None, now, rng)?;
        made.set_quorum(self.committee.needed());

        for (_, slot, person) in reviewers(self.committee).filter(|(of, _, _)| *of == role) {
            let id = approver(role, slot);
            let cards = vec![
                self.card(Kind::Approver, id.as_str())?,
                Card {
                    approver: Some(id),
                    caseworker: true,
                    ..self.card(Kind::Reviewer, person)?
                },
            ];
            made.admit(cards, now, rng)?;
            made.admit_passkey(self.passkey(person)?)?;
        }

        Ok(made)
    }

    fn services_and_staff(&self) -> anyhow::Result<Vec<Card>> {
        let mut cards = Vec::new();
        for (number, region) in VAULTS {
            cards.push(Card {
                region: Some(name(region)),
                address: Some(local(self.ports.vault(number))),
                ..self.card(Kind::Vault, &format!("vault-{number}"))?
            });
        }

        for (kind, id, port) in [
            (Kind::Edge, EDGE, self.ports.edge()),
            (Kind::Desk, INTAKE, self.ports.desk()),
        ] {
            cards.push(Card {
                address: Some(local(port)),
                ..self.card(kind, id)?
            });
        }

        cards.push(Card {
            searches: true,
            ..self.card(Kind::Recipient, RECIPIENT)?
        });

        let staff = [
            (Kind::Operator, OPERATOR),
            (Kind::Operator, SECOND_OPERATOR),
            (Kind::Backend, BACKEND),
            (Kind::Auditor, AUDITOR),
        ];
        for (kind, id) in staff
            .into_iter()
            .chain(PANEL.map(|(_, person)| (Kind::Panel, person)))
        {
            cards.push(self.card(kind, id)?);
        }

        Ok(cards)
    }

    /// Makes a member's keys and card. A key that nothing uses in a development cluster is not
    /// saved.
    fn card(&self, kind: Kind, id: &str) -> anyhow::Result<Card> {
        let identity = match kind {
            Kind::Vault => {
                let data = self.root.join(id).join("data");
                files::create_private_folder(&data)?;
                identity_key(&data.join(NOTE_KEY))?
            }
            Kind::Recipient | Kind::Backend | Kind::Auditor => {
                public(&bailiwick_random::bytes::<32>())
            }
            _ => identity_key(&self.key(id))?,
        };

        let seed = match kind {
            Kind::Recipient => secret(&self.key(id))?,
            Kind::Desk => secret(&self.key(PANEL_KEY))?,
            _ => bailiwick_random::bytes::<32>(),
        };

        let encryption = || EncryptionKey(DecapsulationKey::from_bytes(&seed).encapsulation_key());
        Ok(Card {
            encryption: kind.has_encryption_key().then(encryption),
            ..Card::new(
                kind,
                name(id),
                identity,
                signing_request(&new_tls_key()?, id)?,
            )
        })
    }

    fn passkey(&self, person: &str) -> anyhow::Result<Passkey> {
        let person = name(person);
        let origin = self.ports.console_origin();
        let opened = DevelopmentPasskey::open(&self.root.join("keys"), person.clone(), &origin)?;
        let passkey = opened.credential().clone();
        Ok(Passkey { person, passkey })
    }

    fn key(&self, id: &str) -> PathBuf {
        self.root.join(format!("keys/{id}.key"))
    }
}

/// Generates a key, and writes it to a new file.
fn secret(path: &Path) -> anyhow::Result<[u8; 32]> {
    let secret = bailiwick_random::bytes::<32>();
    write_secret(path, &secret)?;
    Ok(secret)
}

/// Generates a signing key, writes it to a new file, and returns its public key.
fn identity_key(path: &Path) -> anyhow::Result<IdentityKey> {
    Ok(public(&secret(path)?))
}

fn public(secret: &[u8; 32]) -> IdentityKey {
    IdentityKey::of(&SigningKey::from_bytes(secret))
}
