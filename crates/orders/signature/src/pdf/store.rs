//! Checks the document security store of a PDF (ISO 32000-2, section 12.8.4.3). It holds
//! certificates, revocation lists and OCSP responses, so that the signatures can still be verified
//! when those are no longer available online.

use super::additions::ValidationData;
use super::comparison::{Comparison, has_only_keys};
use super::stream::unpack;
use super::value::{Object, Value};

/// The keys allowed in the dictionary of a stream in a PDF's document security store, which has the
/// data for validating signatures.
const STREAM: [&[u8]; 3] = [b"DecodeParms", b"Filter", b"Length"];
/// The keys allowed in the dictionaries of a PDF's document security store, which has the data for
/// validating signatures.
const PARTS: [&[u8]; 10] = [
    b"CRL", b"CRLs", b"Cert", b"Certs", b"OCSP", b"OCSPs", b"TS", b"TU", b"Type", b"VRI",
];

impl<'a> Comparison<'a> {
    /// Adds the certificates and revocation lists in a PDF's new or changed document security store
    /// to `proof`. Returns `None` if the store contains anything unexpected.
    pub(super) fn read_security_store(
        &mut self,
        store: &'a Value,
        proof: &mut ValidationData,
    ) -> Option<()> {
        if self.is_old(store) {
            return Some(());
        }

        for (key, value) in self.new_value(store)?.entries_or_empty()? {
            let key = key.as_slice();
            let streams = match key {
                b"Certs" | b"CRLs" | b"OCSPs" => self.new_streams(value)?,
                b"VRI" => {
                    self.check_validation_records(value)?;
                    continue;
                }
                b"Type" => continue,
                _ => return None,
            };

            for stream in streams {
                let (dictionary, body) = stream.value.as_dictionary().zip(stream.body)?;

                // Ignore a certificate or revocation list that cannot be decompressed. It validates
                // nothing, and PDF viewers do not display it.
                let unpacked = unpack(dictionary, body, proof.remaining_bytes());
                match key {
                    b"Certs" => proof.certificates.extend(unpacked),
                    b"CRLs" => proof.lists.extend(unpacked),
                    _ => {}
                }
            }
        }

        Some(())
    }

    /// Checks the `VRI` dictionary, which has the validation data for each signature, keyed by the
    /// signature's hash.
    fn check_validation_records(&mut self, records: &'a Value) -> Option<()> {
        if self.is_old(records) {
            return Some(());
        }

        for (name, record) in self.new_value(records)?.entries_or_empty()? {
            if name.as_slice() == b"Type" || self.is_old(record) {
                continue;
            }

            for (key, value) in self.new_value(record)?.entries_or_empty()? {
                let is_fine = match key.as_slice() {
                    b"Cert" | b"CRL" | b"OCSP" => self.new_streams(value).is_some(),
                    b"TS" => self.is_old(value) || self.new_stream(value).is_some(),
                    key => matches!(key, b"TU" | b"Type"),
                };
                if !is_fine {
                    return None;
                }
            }
        }

        Some(())
    }

    /// Returns the new streams in an array of streams.
    fn new_streams(&mut self, streams: &'a Value) -> Option<Vec<&'a Object<'a>>> {
        let mut new = Vec::new();
        if self.is_old(streams) {
            return Some(new);
        }
        for stream in self.new_value(streams)?.items_or_empty()? {
            if !self.is_old(stream) {
                new.push(self.new_stream(stream)?);
            }
        }
        Some(new)
    }

    fn new_stream(&mut self, stream: &Value) -> Option<&'a Object<'a>> {
        let Value::Reference(number) = stream else {
            return None;
        };
        let object = self.new_object(*number)?;
        (object.body.is_some() && has_only_keys(&object.value, &STREAM)).then_some(object)
    }
}

/// Returns whether an unreferenced PDF object looks like part of a document security store, which
/// has the data for validating signatures. Signing tools leave such objects behind.
pub(super) fn is_unused_store_object(object: &Object<'_>) -> bool {
    match &object.value {
        value if object.body.is_some() => has_only_keys(value, &STREAM),
        // Strings are not allowed, because they could hide objects that only a repairing viewer
        // would find.
        Value::Array(items) => items
            .iter()
            .all(|item| matches!(item, Value::Reference(_) | Value::Number(_))),
        Value::Number(_) => true,
        Value::Dictionary(entries) => entries.keys().all(|key| {
            let is_hash = key.len() >= 40 && key.iter().all(u8::is_ascii_hexdigit);
            is_hash || PARTS.contains(&key.as_slice())
        }),
        _ => false,
    }
}
