//! Reads an order's demand that its answer be encrypted: an `EncryptionObject`, or a task's
//! reference to one.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;

use crate::element::Element;
use crate::error::ReadError;
use crate::received::{Encryption, Received};
use crate::remark::Remark;

/// Records that an ETSI order demands an encrypted answer, and adds a warning that tells the clerk
/// about it.
pub(super) fn read(objects: &[&Element], order: &mut Received) -> Result<(), ReadError> {
    let is_key =
        |element: &&Element| element.kind.as_deref() == Some("encryption:EncryptionObject");
    let keys: Vec<&Element> = objects.iter().copied().filter(is_key).collect();
    let references = descendants_named(objects, "EncryptionReference");
    let Some(demand) = keys.first().or(references.first()) else {
        return Ok(());
    };

    let decode = |element: &Element| {
        let text: String = element.peek().split_whitespace().collect();
        BASE64_STANDARD
            .decode(text)
            .map_err(|_| ReadError::field(&element.path, "not base64"))
    };
    let certificates: Vec<Vec<u8>> = descendants_named(&keys, "X509CertificateDER")
        .into_iter()
        .map(decode)
        .collect::<Result<_, _>>()?;

    let remark = if certificates.is_empty() {
        Remark::NoCertificate
    } else {
        Remark::EncryptedAnswer
    };
    order.doubt(&demand.path, remark);
    order.encryption = Some(Encryption { certificates });

    Ok(())
}

/// Returns the elements with this name, in any namespace and at any depth, in file order.
fn descendants_named<'a>(roots: &[&'a Element], name: &str) -> Vec<&'a Element> {
    let mut found = Vec::new();
    let mut waiting: Vec<&Element> = roots.iter().rev().copied().collect();
    while let Some(element) = waiting.pop() {
        if element.name.rsplit([':', '}']).next() == Some(name) {
            found.push(element);
        }
        waiting.extend(element.children().iter().rev());
    }
    found
}
