//! Reads an input as a file that an authority has sent: an e-mail, a TIFF fax, or an order in XML,
//! in JSON or in a form.

use bailiwick_order_files::{Fax, Mail, read};

/// Returns whether the input is an e-mail, a fax with a readable page, or an order.
pub fn accepts(input: &[u8]) -> bool {
    if Fax::is_tiff(input) {
        let fax = Fax::draw(input, 2);
        return fax.pages.iter().any(|page| page.picture().is_some());
    }
    let Ok(received) = read(input) else {
        return Mail::parse(input).is_some();
    };
    for draft in (0..received.parts.len()).filter_map(|part| received.draft(part, &[])) {
        let _ = (draft.missing(), draft.assumptions(), draft.order());
    }
    true
}
