//! Lists a login once, although a backend's retry may have stored it several times under different
//! ids.

use std::collections::BTreeMap;

use crate::record::AnswerRecord;

/// Keeps one of each set of identical logins, in the place of the first. It prefers a copy that no
/// thief can have sent, and then the one that was stored first.
pub(crate) fn merge(records: Vec<AnswerRecord>) -> Vec<AnswerRecord> {
    let doubt = |copy: &AnswerRecord| {
        let stored = copy.stored_until.clone();
        (copy.suspect, stored.is_none(), stored)
    };
    let mut merged: Vec<AnswerRecord> = Vec::new();

    let mut positions = BTreeMap::new();
    for record in records {
        if record.is_phone() {
            merged.push(record);
            continue;
        }

        let login = (
            [&record.account, &record.value, &record.at].map(String::clone),
            [&record.transport, &record.event, &record.account_deleted_at].map(Option::clone),
            (record.port, record.accuracy_ms),
        );
        let position = *positions.entry(login).or_insert(merged.len());
        match merged.get_mut(position) {
            None => merged.push(record),
            Some(kept) if doubt(&record) < doubt(kept) => *kept = record,
            Some(_) => {}
        }
    }

    merged
}
