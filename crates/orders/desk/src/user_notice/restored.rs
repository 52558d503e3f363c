//! Holds a restored case until a clerk has checked it. The backup may lack a longer secrecy, a
//! correction or a withdrawal that the desk learnt of just before it was lost.

use bailiwick_answer::Language;
use bailiwick_api::desk::{Nothing, OfArrival};
use bailiwick_case::Change;
use bailiwick_service::http::{Call, Problem};

use crate::Desk;
use crate::texts::restore as text;

/// Checks every arrival of the case, because an order can arrive twice.
pub(crate) async fn check(
    desk: Call<Desk>,
    asked: OfArrival,
    _: Nothing,
) -> Result<Nothing, Problem> {
    let arrivals = desk.inbox.look(|cases| cases.whole_case(asked.arrival));
    let mut is_extended = false;
    for id in &arrivals {
        is_extended |= !desk
            .own_case(&desk.caller, *id)?
            .notice
            .extensions
            .is_empty();
    }

    for id in arrivals {
        let (findings, _) = desk.refresh_notice(id).await?;
        let language = findings
            .disclosed
            .map_or(Language::English, |order| Language::of_state(order.forum));
        let basis = is_extended.then(|| language.of(text::LONGER_SECRECY).to_owned());
        let by = desk.caller.id.clone();
        desk.change(id, Change::Checked { basis, by }).await?;
    }

    if is_extended {
        desk.send_extension(asked.arrival).await?;
    }

    Ok(Nothing {})
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use bailiwick_api::desk::{ExtendSecrecy, NoticeStage, OfRequest};
    use bailiwick_case::findings::{Disclosure, Findings, Users};
    use bailiwick_testkit::parties::name;
    use bailiwick_types::Category;

    use super::*;
    use crate::inbox::testing::{MONDAY, enter, open};

    #[test]
    fn a_restored_case_tells_nobody_and_shortens_no_secrecy() -> anyhow::Result<()> {
        let data = tempfile::tempdir()?;
        let inbox = open(data.path(), 1)?;
        let (id, (jurisdiction, request)) = enter(&inbox, 1, true)?;
        let case = || inbox.get(id).expect("the case");
        let change = |change| inbox.change(id, change, MONDAY);
        let is_offered = || inbox.look(|cases| !cases.offered(MONDAY).is_empty());

        let restore = || {
            change(Change::Restored {
                case: Box::new(case()),
                taken_at: MONDAY,
                unread_in: Vec::new(),
            })
        };

        let mut findings = Findings {
            entries: 1,
            is_over: true,
            unsettled: vec![OfRequest {
                jurisdiction,
                request,
            }],
            disclosed: Some(Disclosure {
                forum: jurisdiction,
                authority: name("court"),
                reference: String::new(),
                legal_basis: String::new(),
                approved_at: MONDAY,
            }),
            ..Findings::default()
        };
        change(Change::Reviewed(findings.clone(), Vec::new()))?;

        let mut users = Users::default();
        users
            .named
            .insert("ada".to_owned(), [Category::Phone].into());
        change(Change::NoticeConfirmed(
            findings.clone(),
            users,
            name("mila"),
        ))?;
        assert!(is_offered());

        restore()?;
        assert_eq!(case().notice_stage(MONDAY), NoticeStage::Due);
        assert!(!is_offered() && case().confirmable(MONDAY).is_err());

        change(Change::Checked {
            basis: None,
            by: name("mila"),
        })?;
        assert!(!is_offered() && case().confirmable(MONDAY).is_ok());

        // The backup has the first extension, and only the vaults have the second.
        let [first, second] = [1, 2].map(|days| MONDAY.plus(Duration::from_secs(days * 86_400)));
        let extension = ExtendSecrecy::new(first.into(), "a decision".to_owned());
        change(Change::SecrecyExtended(extension, name("mila")))?;
        restore()?;
        findings.secret_until = Some(second);
        change(Change::Reviewed(findings, Vec::new()))?;
        change(Change::Checked {
            basis: Some("the vaults".to_owned()),
            by: name("noah"),
        })?;
        assert_eq!(case().notice.extended_until(), Some(second));
        Ok(())
    }
}
