//! Builds the trust file that a development cluster's approvers, edges and clients use.

use std::fs;

use anyhow::Context;
use bailiwick_envelope::passkey::Credential;
use bailiwick_envelope::second_look::SecondLookWait;
use bailiwick_envelope::statement::Stated;
use bailiwick_policy::Policy;
use bailiwick_types::{Category, Name, Role};
use serde_json::{Value, json};

use super::{Maker, REGISTER};
use crate::layout::{
    CLERK, COLLEAGUE, EDGE, INTAKE, JURISDICTIONS, OPERATOR, RECIPIENT, SECOND_OPERATOR,
    TRUST_DOMAIN, VAULTS, approver, name, organisation, reviewers,
};
use crate::people::PANEL;
use crate::policies::{SEARCHED, authorities};

/// The number of records that an approver may release per request, and per day.
const BUDGET: (u32, u32) = (10_000, 100_000);

/// The number of orders that an approver may answer per day for one authority or officer, and the
/// total number of subjects in them.
const ORDERS: (u32, u32) = (10_000, 50_000);

impl Maker {
    fn committee(&self, role: Role) -> anyhow::Result<Value> {
        let mut members = Vec::new();
        for (_, slot, person) in reviewers(self.committee).filter(|(of, _, _)| *of == role) {
            let id = approver(role, slot);
            let person = name(person);
            members.push(json!({
                "slot": slot,
                "name": id,
                "organisation": organisation(role),
                "identity": self.identity(&id)?,
                // A key file for the command line, and a passkey for the browser.
                "reviewers": [
                    {"person": person, "key": self.identity(&person)?},
                    {"person": person, "passkey": self.passkey(&person)?},
                ],
            }));
        }
        Ok(json!({"needed": self.committee.needed(), "members": members}))
    }

    fn passkey(&self, person: &Name) -> anyhow::Result<&Credential> {
        self.passkeys
            .get(person)
            .with_context(|| format!("{person} has a passkey"))
    }

    /// Returns the text of the complete trust file, which `bailiwick_disclosure::TrustFile` parses.
    pub(super) fn trust_file(&self) -> anyhow::Result<String> {
        let mut jurisdictions = Vec::new();
        for (code, region, _) in JURISDICTIONS {
            jurisdictions.push(self.trust_of(code, region)?);
        }
        Ok(toml::to_string(&json!({"jurisdictions": jurisdictions}))?)
    }

    fn trust_of(&self, code: &str, region: &str) -> anyhow::Result<Value> {
        let (key, certificate) = self.recipient.as_ref().context("the recipient has a key")?;
        let path = format!("policies/{code}.toml");
        let policy = Policy::parse(&fs::read_to_string(self.root.join(&path))?)?;
        let jurisdiction = policy.jurisdiction();
        let (orders, subjects) = ORDERS;
        let mut panel = Vec::new();
        for (seat, person) in PANEL {
            let person = name(person);
            panel.push(json!({"seat": seat, "person": person, "key": self.identity(&person)?}));
            panel.push(json!({"seat": seat, "person": person, "passkey": self.passkey(&person)?}));
        }
        // Each caseworker may sign every kind of statement.
        let states = Stated::KNOWN_WORDS;
        let mut caseworkers = Vec::new();
        for (_, _, person) in reviewers(self.committee) {
            let key = self.identity(&name(person))?;
            caseworkers.push(json!({"person": person, "states": states, "key": key}));
        }
        for person in [CLERK, COLLEAGUE] {
            let passkey = self.passkey(&name(person))?;
            caseworkers.push(json!({"person": person, "states": states, "passkey": passkey}));
        }
        let authorities: Vec<&str> = authorities()
            .filter(|(of, _)| *of == code)
            .map(|(_, authority)| authority)
            .collect();
        let mut trust = json!({
            "jurisdiction": jurisdiction,
            "origin": format!("{TRUST_DOMAIN}/{code}"),
            "register": REGISTER,
            "budget": {
                "records_per_request": BUDGET.0,
                "records_per_day": BUDGET.1,
                "orders": {
                    "requests_per_authority_day": orders,
                    "requests_per_officer_day": orders,
                    "subjects_per_authority_day": subjects,
                    "subjects_per_officer_day": subjects,
                },
            },
            // Do not wait for a second look, so that a newcomer sees the answer at once.
            "second_look": SecondLookWait::NONE,
            "voters": self.voters(region)?,
            "roster": {
                "workflow": self.committee(Role::Workflow)?,
                "legal-review": self.committee(Role::LegalReview)?,
            },
            "recipients": [{
                "name": RECIPIENT,
                "key": hex::encode(key.as_bytes()),
                "certificate": certificate,
                "authorities": authorities,
                "searches": code == SEARCHED,
            }],
            "edges": [{"name": EDGE, "key": self.identity(&name(EDGE))?}],
            "policies": [{"jurisdiction": jurisdiction, "path": path, "digest": policy.digest()}],
            "operators": [
                {"person": OPERATOR, "key": self.identity(&name(OPERATOR))?},
                {"person": SECOND_OPERATOR, "key": self.identity(&name(SECOND_OPERATOR))?},
            ],
            "intakes": [{"name": INTAKE, "key": self.identity(&name(INTAKE))?}],
            "panel": panel,
            "panel_key": self.panel_key,
            "caseworkers": caseworkers,
        });
        if code == SEARCHED {
            // The kinds of records that edges make searchable.
            trust["search"] = json!(Category::ALL);
        }
        Ok(trust)
    }

    /// Returns the checkpoint signing keys of all vaults in `region`. Any of them may become the
    /// leader of the jurisdiction's home group, and then signs its checkpoints.
    fn voters(&self, region: &str) -> anyhow::Result<Vec<Value>> {
        let mut voters = Vec::new();
        for (number, _) in VAULTS.iter().filter(|(_, of)| *of == region) {
            let id = name(&format!("vault-{number}"));
            voters.push(json!({"name": id, "key": self.identity(&id)?}));
        }
        Ok(voters)
    }
}
