//! An object's receipt: a small file whose name lets a vault check the object without decrypting
//! it. It is stored among the object's parts, before the last one.
//!
//! ```text
//! <cluster>/parts/<subject>/<the object's file name>.receipt-<count>-<sizes>-<contents>
//! count      the number of parts before the last one
//! sizes      a tag of the object's name and the sizes of all its parts
//! contents   a tag of the object's name and the MD5 digests of all its parts
//! ```
//! The digests are MD5 because a bucket lists those. They are there to find accidents. A restore
//! relies on the encryption, and never reads a receipt.

use bailiwick_service::backup_key::WriterKey;
use md5::{Digest as _, Md5};

use super::name::{part_name, short_tag};

/// The content of every receipt. Its entity tag shows whether a bucket lists MD5 digests.
pub(super) const RECEIPT_CONTENT: &[u8] = b"receipt\n";

/// What a vault has recorded about an object that it stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Receipt {
    /// The number of parts before the last one.
    pub(super) count: u32,
    sizes: String,
    contents: String,
}

impl Receipt {
    /// Returns the receipt of an object whose parts, including the last, have these sizes and
    /// digests.
    pub(super) fn new(key: &WriterKey, object: &str, sizes: &[u64], digests: &[String]) -> Self {
        Self {
            count: sizes.len().saturating_sub(1) as u32,
            sizes: sizes_tag(key, object, sizes),
            contents: contents_tag(key, object, digests),
        }
    }

    /// Returns the receipt's name in the target.
    pub(super) fn name(&self, object: &str) -> String {
        let Self {
            count,
            sizes,
            contents,
        } = self;
        format!("{}{count}-{sizes}-{contents}", Self::prefix(object))
    }

    /// Returns the start of the name of an object's receipt.
    pub(super) fn prefix(object: &str) -> String {
        part_name(object, "receipt-")
    }

    /// Parses the rest of a name, after [`Receipt::prefix`].
    pub(super) fn parse(rest: &str) -> Option<Self> {
        let (count, tags) = rest.split_once('-')?;
        // A folder also lists unfinished files, which have a further extension.
        let (sizes, contents) = tags.split_once('-').filter(|_| !tags.contains('.'))?;
        Some(Self {
            count: count.parse().ok()?,
            sizes: sizes.to_owned(),
            contents: contents.to_owned(),
        })
    }

    pub(super) fn has_sizes(&self, key: &WriterKey, object: &str, sizes: &[u64]) -> bool {
        self.sizes == sizes_tag(key, object, sizes)
    }

    pub(super) fn has_digests(&self, key: &WriterKey, object: &str, digests: &[String]) -> bool {
        self.contents == contents_tag(key, object, digests)
    }
}

/// Returns the digest of a stored part, in hexadecimal.
pub(super) fn digest(bytes: &[u8]) -> String {
    hex::encode(Md5::digest(bytes))
}

fn sizes_tag(key: &WriterKey, object: &str, sizes: &[u64]) -> String {
    let sizes: Vec<String> = sizes.iter().map(u64::to_string).collect();
    short_tag(key, &format!("sizes {object} {}", sizes.join(" ")))
}

fn contents_tag(key: &WriterKey, object: &str, digests: &[String]) -> String {
    short_tag(key, &format!("contents {object} {}", digests.join(" ")))
}
