//! Checks that a reviewer's slot has not decided yet, explains the consequences of an objection
//! before the reviewer signs it, and sends its written reason to the rights panel.

use bailiwick_client::{Cluster, JurisdictionTrust};
use bailiwick_daemon::failure::Failure;
use bailiwick_daemon::review::objection::Objection;
use bailiwick_daemon::terminal::note;
use bailiwick_envelope::approval::{Approval, Decision};
use bailiwick_envelope::case::{Awaited, RequestView};
use bailiwick_policy::checklist;
use bailiwick_types::{Role, Slot};

/// Seals the signed `answers` of a logged objection to the rights panel, if they contain a reason.
/// A failure is only a warning, because the objection counts without its reason.
pub(super) async fn send_reason(
    cluster: &Cluster,
    view: &RequestView,
    trust: Option<&JurisdictionTrust>,
    answers: String,
) {
    if checklist::objection(&answers).is_empty() {
        return;
    }
    let key = trust.and_then(|trust| trust.panel_key.as_ref());
    if let Err(error) = Objection::new(answers, None).send(cluster, view, key).await {
        note(&format!(
            "Your objection is logged, but its reason was not sent: {error}. Give the reason to the rights panel yourself."
        ));
    }
}

/// Checks that the slot has not yet decided on the request, so that the reviewer does not sign a
/// second decision that would be rejected.
///
/// # Errors
/// [`Failure`] (refused) when the slot has decided.
pub(super) fn check_undecided(view: &RequestView, role: Role, slot: Slot) -> Result<(), Failure> {
    let is_own =
        |approval: &&Approval| (approval.statement.role, approval.statement.slot) == (role, slot);
    let Some(decided) = view.decisions.iter().find(is_own) else {
        return Ok(());
    };

    let how = match decided.statement.decision {
        Decision::Approve => "approved the request".to_owned(),
        Decision::Refuse(code) => format!("objected to the request as {}", code.as_str()),
    };

    Err(Failure::refused(
        "nothing was signed",
        format!("{role} slot {slot} has already {how}"),
        if decided.is_by_passkey() {
            "if that was a mistake, take it back: `bailiwick review take-back REQUEST`"
        } else {
            "a decision is final; let the reviewers of the other slots decide"
        },
    ))
}

/// Describes the consequences of an objection, for display before it is signed.
pub(super) fn consequences(
    view: &RequestView,
    role: Role,
    trust: Option<&JurisdictionTrust>,
) -> String {
    let mut words =
        "An objection is final: this slot can never approve the request, even if the rights \
                     panel lets it go on."
            .to_owned();
    let Some(trust) = trust else {
        return words;
    };

    let missing = view.awaited.iter().find_map(|awaited| match awaited {
        Awaited::Approvals(of, more) if *of == role => Some(usize::from(*more)),
        _ => None,
    });
    let decided = view
        .decisions
        .iter()
        .filter(|approval| approval.statement.role == role)
        .count();

    let members = trust.roster.committee(role).members.len();
    let missing = missing.unwrap_or(0);
    let left = members.saturating_sub(decided + 1);
    words.push_str(&if left < missing {format!(
            " {missing} more of {role} must approve, and only {left} could: the request is refused at once."
        )} else {format!(" {missing} of the {left} others of {role} must approve.")});
    words
}

#[cfg(test)]
pub(super) mod tests {
    use bailiwick_envelope::approval::{ApprovalStatement, RefusalCode};
    use bailiwick_envelope::{IdentityKey, SigningKey};
    use bailiwick_testkit::views::view_about;
    use bailiwick_types::{Digest, SubjectPseudonym, Timestamp};

    use super::*;
    use crate::display::objections;

    /// Builds a trust file entry with three approvers in each committee. The reviewer `ada` decides
    /// for workflow slot 1 with `key`.
    pub(in crate::review) fn trust(key: &SigningKey) -> JurisdictionTrust {
        let member = |role: Role, slot: u8| {
            let identity = IdentityKey([role.code() * 16 + slot; 32]);
            let reviewer = match (role, slot) {
                (Role::Workflow, 1) => IdentityKey::of(key),
                _ => IdentityKey([role.code() * 32 + slot; 32]),
            };

            format!(
                "[[roster.{role}.members]]\nslot = {slot}\nname = \"m{slot}\"\norganisation = \"o\"\n\
                 identity = \"{identity}\"\nreviewers = [{{ person = \"ada\", key = \"{reviewer}\" }}]\n"
            )
        };

        let committee = |role: Role| {
            let members: String = (1..=3).map(|slot| member(role, slot)).collect();
            format!("[roster.{role}]\nneeded = 2\n{members}")
        };
        let rosters: String = Role::ALL.into_iter().map(committee).collect();
        let text = format!("jurisdiction = \"DE\"\norigin = \"example/DE\"\n{rosters}");
        toml::from_str(&text).expect("a trust file's part")
    }

    pub(in crate::review) fn view(decisions: Vec<Approval>, missing: u8) -> RequestView {
        RequestView {
            decisions,
            awaited: vec![Awaited::Approvals(Role::Workflow, missing)],
            ..view_about(&[SubjectPseudonym([1; 16])])
        }
    }

    pub(in crate::review) fn objection(key: &SigningKey) -> Approval {
        let request = view(Vec::new(), 2);
        let statement = ApprovalStatement {
            request: request.id,
            selection: request.selection.id(),
            role: Role::Workflow,
            slot: Slot::new(1).expect("a slot"),
            rosters: Vec::new(),
            decision: Decision::Refuse(RefusalCode::PressOrExpression),
            checklist: Digest([0; 32]),
            decided_at: Timestamp(0),
        };
        Approval::sign(statement, key)
    }

    /// The rights panel decides on an objection, so it needs to see the reason and the reviewer to
    /// ask.
    #[test]
    fn an_objection_has_its_reason_and_its_author() {
        let key = SigningKey::from_bytes(&[1; 32]);
        let view = view(vec![objection(&key)], 2);
        let trust = trust(&key);
        let named = objections(&view, Some(&trust));
        let words = "press_or_expression by ada (workflow 1), 1970-01-01T00:00:00Z";
        assert_eq!(named, [("objection", words.to_owned())]);
        assert!(objections(&view, None)[0].1.contains("by workflow 1"));
        let [first, second] = [1, 2].map(|slot| Slot::new(slot).expect("a slot"));
        assert!(check_undecided(&view, Role::Workflow, first).is_err());
        assert!(check_undecided(&view, Role::Workflow, second).is_ok());
        assert!(check_undecided(&view, Role::LegalReview, first).is_ok());
    }

    #[test]
    fn objection_prompt_explains_its_consequences() {
        let key = SigningKey::from_bytes(&[1; 32]);
        let trust = trust(&key);
        let words = |view: &RequestView| consequences(view, Role::Workflow, Some(&trust));
        let first = words(&view(Vec::new(), 2));
        assert!(
            first.contains("never approve")
                && first.ends_with("2 of the 2 others of workflow must approve.")
        );
        let second = words(&view(vec![objection(&key)], 2));
        assert!(second.ends_with("refused at once."), "{second}");
    }
}
