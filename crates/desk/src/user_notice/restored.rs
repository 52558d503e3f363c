//! Holds a restored case until a clerk has checked it. The backup may lack a longer secrecy, a
//! correction or a withdrawal that the desk learnt of just before it was lost.

use bailiwick_answer::Language;
use bailiwick_api::desk::{ExtendSecrecy, Nothing, OfArrival};
use bailiwick_daemon::clock;
use bailiwick_service::http::{Call, Problem};
use bailiwick_types::{Name, Timestamp};

use crate::Desk;
use crate::case::Case;
use crate::texts::restore as text;

impl Case {
    /// Marks an arrival from the backup of `taken_at`, and stops its undelivered notices.
    pub(crate) fn hold_for_check(&mut self, taken_at: Timestamp) {
        self.restored_from.get_or_insert(taken_at);
        self.notice
            .confirmation
            .take_if(|confirmed| !confirmed.waiting.is_empty());
    }

    /// Ends the hold. If any arrival of the case `is_extended`, the desk then sends that to the vaults
    /// again, so it first adopts a longer secrecy that they know.
    pub(super) fn note_check(
        &mut self,
        is_extended: bool,
        by: Name,
        now: Timestamp,
    ) -> Result<(), Problem> {
        let longer = self
            .secret_until()
            .filter(|until| now < *until && Some(*until) > self.notice.extended_until());
        if let Some(until) = longer
            && self.restored_from.is_some()
            && is_extended
        {
            let order = self.findings().and_then(|found| found.disclosed.as_ref());
            let language = order.map_or(Language::English, |order| Language::of_state(order.forum));
            let basis = language.of(text::LONGER_SECRECY).to_owned();
            self.extend_secrecy(ExtendSecrecy::new(until.into(), basis), by, now)?;
        }
        self.restored_from = None;
        Ok(())
    }
}

/// Checks every arrival of the case, because an order can arrive twice.
pub(crate) async fn check(
    desk: Call<Desk>,
    asked: OfArrival,
    _: Nothing,
) -> Result<Nothing, Problem> {
    let case = desk.inbox.whole_case(asked.arrival);
    let mut is_extended = false;
    for id in &case {
        is_extended |= !desk
            .own_case(&desk.caller, *id)?
            .notice
            .extensions
            .is_empty();
    }
    for id in case {
        desk.refresh_notice(id).await?;
        let by = desk.caller.id.clone();
        desk.try_update(id, move |arrival| {
            arrival.note_check(is_extended, by, clock::now())
        })
        .await?;
    }
    if is_extended {
        desk.send_extension(asked.arrival).await?;
    }
    Ok(Nothing {})
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use bailiwick_api::desk::{NoticeStage, OfRequest};
    use bailiwick_testkit::parties::name;
    use bailiwick_types::Category;

    use super::*;
    use crate::case::findings::{Disclosure, Findings, Users};
    use crate::inbox::testing::{MONDAY, enter, open};

    #[test]
    fn a_restored_case_tells_nobody_and_shortens_no_secrecy() -> anyhow::Result<()> {
        let data = tempfile::tempdir()?;
        let inbox = open(data.path(), 1)?;
        let (id, (jurisdiction, request)) = enter(&inbox, 1, true)?;
        let mut case = inbox.get(id).expect("the case");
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
        case.note_findings(findings.clone(), MONDAY);
        let mut users = Users::default();
        users
            .named
            .insert("ada".to_owned(), [Category::Phone].into());
        assert!(case.confirm_notice(id, users, name("mila"), MONDAY).is_ok());
        assert!(case.offered(MONDAY).is_some());

        case.hold_for_check(MONDAY);
        assert_eq!(case.notice_stage(MONDAY), NoticeStage::Due);
        assert!(case.offered(MONDAY).is_none() && case.confirmable(MONDAY).is_err());
        assert!(case.note_check(false, name("mila"), MONDAY).is_ok());
        assert!(case.offered(MONDAY).is_none() && case.confirmable(MONDAY).is_ok());

        // The backup has the first extension, and only the vaults have the second.
        let [first, second] = [1, 2].map(|days| MONDAY.plus(Duration::from_secs(days * 86_400)));
        let extension = ExtendSecrecy::new(first.into(), "a decision".to_owned());
        assert!(case.extend_secrecy(extension, name("mila"), MONDAY).is_ok());
        case.hold_for_check(MONDAY);
        findings.secret_until = Some(second);
        case.note_findings(findings, MONDAY);
        assert!(case.note_check(true, name("noah"), MONDAY).is_ok());
        assert_eq!(case.notice.extended_until(), Some(second));
        Ok(())
    }
}
