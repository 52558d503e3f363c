//! Compares a revision of a PDF with the previous one. Everything visible must be unchanged. Each
//! new object must serve a recognised purpose and contain nothing else: certificates, revocation
//! lists, OCSP responses, an invisible signature or time-stamp, or document metadata.

use std::collections::BTreeSet;

use super::additions::{Addition, ValidationData};
use super::document::Document;
use super::revision::Revision;
use super::store;
use super::stream::unpack;
use super::value::{Dictionary, NULL, Object, Reader, Value, entry_or_null};
use super::visible::VisibleObjects;

/// The maximum number of unchanged values that an update to a signed PDF may move into separate
/// objects.
const MOVES: usize = 64;
/// The maximum size in bytes of the blank appearance stream of an invisible signature.
const MAX_APPEARANCE_BYTES: usize = 4096;

/// The keys allowed in a new signature field.
const FIELD: [&[u8]; 20] = [
    b"AP",
    b"DA",
    b"DR",
    b"F",
    b"FT",
    b"Ff",
    b"H",
    b"Lock",
    b"M",
    b"MK",
    b"NM",
    b"P",
    b"Rect",
    b"StructParent",
    b"Subtype",
    b"T",
    b"TM",
    b"TU",
    b"Type",
    b"V",
];
/// The keys allowed in a signature or time-stamp dictionary.
const SIGNATURE: [&[u8]; 13] = [
    b"ByteRange",
    b"ContactInfo",
    b"Contents",
    b"Filter",
    b"Location",
    b"M",
    b"Name",
    b"Prop_Build",
    b"R",
    b"Reason",
    b"SubFilter",
    b"Type",
    b"V",
];
/// The keys allowed in the dictionary of a standard font, which every viewer has built in.
const FONT: [&[u8]; 4] = [b"BaseFont", b"Encoding", b"Subtype", b"Type"];

type CheckResult = Result<(), Addition>;

/// The state of comparing a revision with the objects that were visible before it.
pub(super) struct Comparison<'a> {
    before: &'a Document<'a>,
    revision: &'a Revision<'a>,
    visible: &'a VisibleObjects<'a>,
    /// The objects in the PDF's update that have been found to serve an allowed purpose.
    allowed_objects: BTreeSet<u32>,
    /// The new signature fields, which pages may list among their annotations.
    fields: BTreeSet<u32>,
    moves: usize,
}

impl<'a> Comparison<'a> {
    pub(super) fn new(
        before: &'a Document<'a>,
        revision: &'a Revision<'a>,
        visible: &'a VisibleObjects<'a>,
    ) -> Self {
        Self {
            before,
            revision,
            visible,
            allowed_objects: BTreeSet::new(),
            fields: BTreeSet::new(),
            moves: 0,
        }
    }

    /// Checks that an update to a signed PDF changes nothing visible, and adds its certificates and
    /// revocation lists to `proof`.
    ///
    /// # Errors
    /// Returns the first [`Addition`] that is not validation data.
    pub(super) fn check_revision(mut self, proof: &mut ValidationData) -> CheckResult {
        let revision = self.revision;
        let before = self.before;
        let takes_place = |number: &u32| {
            before.containers.contains_key(number) || before.lengths.contains(number)
        };
        let moves_others = revision.objects.keys().any(takes_place)
            || revision.structure.iter().any(takes_place)
            || revision
                .structure
                .iter()
                .any(|number| self.visible.contains(*number));
        if moves_others {
            return Err(Addition::Pages);
        }

        self.check_catalogue(proof)?;
        self.check_information()?;
        self.check_pages()?;

        for (number, object) in &revision.objects {
            match self.visible.object(*number) {
                _ if self.allowed_objects.contains(number) => {}
                Some(old) => self.check_replaced_object(old, object)?,
                None if store::is_unused_store_object(object) => {}
                None => return Err(Addition::Object(*number)),
            }
        }

        Ok(())
    }

    fn check_catalogue(&mut self, proof: &mut ValidationData) -> CheckResult {
        let number = self.visible.catalogue;
        let old = self.visible.object(number).ok_or(Addition::Unreadable)?;
        let new = match *entry_or_null(&self.revision.section.trailer, b"Root") {
            Value::Reference(root) if root == number => {
                self.allowed_objects.insert(number);
                self.revision.objects.get(&number).unwrap_or(old)
            }
            // Some tools write the catalogue under a new number.
            Value::Reference(root) => self.new_object(root).ok_or(Addition::Unreadable)?,
            _ => return Err(Addition::Unreadable),
        };

        let (old, new) = old
            .value_unless_stream()
            .as_dictionary()
            .zip(new.value_unless_stream().as_dictionary())
            .ok_or(Addition::Unreadable)?;
        for key in union_of_keys(old, new) {
            let old = entry_or_null(old, key);
            let new = entry_or_null(new, key);
            let is_fine = match key {
                b"AcroForm" => self.check_form(old, new).map(|()| true)?,
                b"DSS" => self.read_security_store(new, proof).is_some(),
                b"Extensions" => {
                    if self.is_old(new) {
                        old == new
                    } else {
                        self.new_value(new).is_some_and(Value::is_plain)
                    }
                }
                b"Metadata" => {
                    if self.is_old(new) {
                        old == new
                    } else {
                        self.is_metadata(new)
                    }
                }
                b"Version" => matches!(new, Value::Name(_)),
                _ => self.is_unchanged(old, new),
            };

            if !is_fine {
                // The name appears in an error message, so keep it short and alphanumeric.
                let name = key
                    .iter()
                    .filter(|byte| byte.is_ascii_alphanumeric())
                    .take(32)
                    .copied()
                    .map(char::from)
                    .collect();
                return Err(Addition::Catalogue(name));
            }
        }

        Ok(())
    }

    /// Checks the information dictionary, which has the document's title, dates and producing
    /// software. A new one must not refer to other objects.
    fn check_information(&mut self) -> CheckResult {
        let information = entry_or_null(&self.revision.section.trailer, b"Info");
        match information {
            Value::Reference(number) if !self.is_old(information) => {
                if self.new_value(information).is_some_and(Value::is_plain) {
                    Ok(())
                } else {
                    Err(Addition::Object(*number))
                }
            }
            _ => Ok(()),
        }
    }

    /// Returns whether a value refers to a new, self-contained XML metadata stream.
    fn is_metadata(&mut self, metadata: &Value) -> bool {
        let Value::Reference(number) = metadata else {
            return false;
        };
        self.new_object(*number)
            .is_some_and(|object| object.is_stream(b"Metadata") && object.value.is_plain())
    }

    /// Checks the document's form. Only signature fields may be added to it.
    fn check_form(&mut self, old: &'a Value, new: &'a Value) -> CheckResult {
        let new = self
            .resolve_extended_value(old, new)
            .and_then(Value::entries_or_empty);
        let (old, new) = self
            .resolve_before(old)
            .entries_or_empty()
            .zip(new)
            .ok_or(Addition::Form)?;
        let fields = entry_or_null(new, b"Fields");
        let added = self.appended_items(entry_or_null(old, b"Fields"), fields);

        for field in added.ok_or(Addition::Form)? {
            let Value::Reference(number) = field else {
                return Err(Addition::Form);
            };

            let field = self
                .new_object(*number)
                .and_then(|field| field.value_unless_stream().as_dictionary());
            self.check_signature_field(field.ok_or(Addition::Form)?, None)?;
            self.fields.insert(*number);
        }

        let signs_only = self.has_only_signature_fields(fields);
        for key in union_of_keys(old, new) {
            let old = entry_or_null(old, key);
            let new = entry_or_null(new, key);
            let is_fine = match key {
                b"Fields" => true,
                b"SigFlags" => matches!(new, Value::Number(_)),
                // These keys set the default font for text in fields. A signature has no text, but
                // some tools add them anyway.
                b"DA" if signs_only && *old == Value::Null => new.is_plain(),
                b"DR" if signs_only && old != new => self.adds_fonts(old, new).is_some(),
                _ => self.is_unchanged(old, new),
            };

            if !is_fine {
                return Err(Addition::Form);
            }
        }

        Ok(())
    }

    /// Returns whether all fields are signature fields.
    fn has_only_signature_fields(&self, fields: &Value) -> bool {
        let signs = |field: &Value| {
            let field = self.resolve_after(field).as_dictionary();
            field.is_some_and(|field| {
                entry_or_null(field, b"FT").is_name(b"Sig")
                    && *entry_or_null(field, b"Kids") == Value::Null
            })
        };
        self.resolve_after(fields)
            .items_or_empty()
            .is_some_and(|fields| fields.iter().all(signs))
    }

    /// Checks that only standard fonts were added to the form's resources.
    fn adds_fonts(&mut self, old: &'a Value, new: &'a Value) -> Option<()> {
        let old = self.resolve_before(old).entries_or_empty()?;
        let new = self.new_value(new)?.entries_or_empty()?;
        for key in union_of_keys(old, new) {
            let old = entry_or_null(old, key);
            let new = entry_or_null(new, key);
            if key != b"Font" || *old != Value::Null {
                if !self.is_unchanged(old, new) {
                    return None;
                }
                continue;
            }

            for font in self.new_value(new)?.entries_or_empty()?.values() {
                let font = self.new_value(font)?;

                // Reject a custom encoding, because it could draw one digit with the glyph of
                // another.
                let mut values = font.entries_or_empty()?.values();
                if !has_only_keys(font, &FONT)
                    || !values.all(|value| matches!(value, Value::Name(_)))
                {
                    return None;
                }
            }
        }

        Some(())
    }

    /// Checks that a field holds an invisible signature or time-stamp. `old` is the field's earlier
    /// state, if it existed unsigned.
    fn check_signature_field(
        &mut self,
        field: &'a Dictionary,
        old: Option<&Dictionary>,
    ) -> CheckResult {
        let is_signature = entry_or_null(field, b"FT").is_name(b"Sig")
            && field.keys().all(|key| FIELD.contains(&key.as_slice()));
        if !is_signature {
            return Err(Addition::Form);
        }
        if !is_empty(entry_or_null(field, b"Rect")) {
            return Err(Addition::VisibleSignature);
        }

        for (key, value) in field {
            let is_fine = match key.as_slice() {
                _ if old.is_some_and(|old| entry_or_null(old, key) == value) => true,
                b"AP" => self.draws_nothing(value).is_some(),
                // Viewers display other kinds of annotation even if their rectangle is empty.
                b"Subtype" => value.is_name(b"Widget"),
                b"Type" => value.is_name(b"Annot"),
                b"Lock" => self.new_value(value).is_some_and(Value::is_plain),
                b"P" => true,
                b"V" => self
                    .new_value(value)
                    .is_some_and(|value| has_only_keys(value, &SIGNATURE)),
                _ => value.is_plain(),
            };

            if !is_fine {
                return Err(Addition::Form);
            }
        }

        Ok(())
    }

    fn draws_nothing(&mut self, appearance: &'a Value) -> Option<()> {
        let appearance = self.new_value(appearance)?.as_dictionary()?;
        let Value::Reference(number) = entry_or_null(appearance, b"N") else {
            return None;
        };
        let object = self.new_object(*number)?;
        let drawn = unpack(
            object.value.as_dictionary()?,
            object.body?,
            MAX_APPEARANCE_BYTES,
        )?;
        let mut reader = Reader::new(&drawn, 0);
        reader.skip_blank();
        let is_blank = reader.remaining_bytes().is_empty() && object.value.is_plain();
        (is_blank && appearance.len() == 1).then_some(())
    }

    /// Checks that all pages are unchanged, except that they may list new signature fields among
    /// their annotations.
    fn check_pages(&mut self) -> CheckResult {
        let visible = self.visible;
        let revision = self.revision;
        for page in visible.objects() {
            let Some(old) = page.value_unless_stream().as_dictionary() else {
                continue;
            };
            if !entry_or_null(old, b"Type").is_name(b"Page") {
                continue;
            }

            self.allowed_objects.insert(page.number);
            let new = revision
                .objects
                .get(&page.number)
                .unwrap_or(page)
                .value_unless_stream()
                .as_dictionary()
                .ok_or(Addition::Pages)?;

            for key in union_of_keys(old, new) {
                let old = entry_or_null(old, key);
                let new = entry_or_null(new, key);
                if key == b"Annots" {
                    let added = self.appended_items(old, new).ok_or(Addition::Annotation)?;
                    let is_signature = |value: &Value| match value {
                        Value::Reference(number) => self.fields.contains(number),
                        _ => false,
                    };
                    if !added.iter().all(is_signature) {
                        return Err(Addition::Annotation);
                    }
                } else if !self.is_unchanged(old, new) {
                    return Err(Addition::Pages);
                }
            }
        }

        Ok(())
    }

    /// Checks a visible object, other than a page or the catalogue, that an update to a signed PDF
    /// replaces. It must be identical, or be an empty signature field that has now been signed.
    fn check_replaced_object(&mut self, old: &'a Object<'a>, new: &'a Object<'a>) -> CheckResult {
        let old = old.value_unless_stream();
        let new = new.value_unless_stream();
        if old == new && *old != Value::Null {
            return Ok(());
        }

        let (old, new) = old
            .entries_or_empty()
            .zip(new.as_dictionary())
            .ok_or(Addition::Pages)?;
        let is_unsigned =
            entry_or_null(old, b"FT").is_name(b"Sig") && *entry_or_null(old, b"V") == Value::Null;

        let is_signed_now = |key: &&[u8]| match *key {
            b"AP" | b"V" => true,
            key => entry_or_null(old, key) == entry_or_null(new, key),
        };
        if is_unsigned && union_of_keys(old, new).iter().all(is_signed_now) {
            self.check_signature_field(new, Some(old))
        } else if *entry_or_null(old, b"FT") != Value::Null {
            Err(Addition::Form)
        } else if entry_or_null(old, b"Type").is_name(b"Annot") {
            Err(Addition::Annotation)
        } else {
            Err(Addition::Pages)
        }
    }

    /// Returns whether a value is a reference to an object that this revision does not contain.
    pub(super) fn is_old(&self, value: &Value) -> bool {
        matches!(value, Value::Reference(number) if !self.revision.objects.contains_key(number))
    }

    /// Returns an object that the PDF's update adds, and marks it as serving an allowed purpose.
    /// Returns `None` if it is absent, or if a visible object refers to it.
    pub(super) fn new_object(&mut self, number: u32) -> Option<&'a Object<'a>> {
        let object = self.revision.objects.get(&number)?;
        if self.visible.contains(number) {
            return None;
        }
        self.allowed_objects.insert(number);
        Some(object)
    }

    /// Resolves a value of this revision. A reference must point to a new object.
    pub(super) fn new_value(&mut self, value: &'a Value) -> Option<&'a Value> {
        match value {
            Value::Reference(number) => self.new_object(*number).map(Object::value_unless_stream),
            value => Some(value),
        }
    }

    /// Resolves a visible value as it was before this revision.
    fn resolve_before(&self, value: &'a Value) -> &'a Value {
        match value {
            Value::Reference(number) => self
                .visible
                .object(*number)
                .map_or(&NULL, Object::value_unless_stream),
            value => value,
        }
    }

    /// Resolves a value as it is after this revision.
    fn resolve_after<'b>(&'b self, value: &'b Value) -> &'b Value {
        match value {
            Value::Reference(number) => self
                .revision
                .objects
                .get(number)
                .or_else(|| self.visible.object(*number))
                .map_or(&NULL, Object::value_unless_stream),
            value => value,
        }
    }

    /// Returns whether a value is unchanged. It may have been moved into a separate object.
    fn is_unchanged(&mut self, old: &'a Value, new: &'a Value) -> bool {
        if old == new {
            return true;
        }
        self.moves += 1;
        let old = self.resolve_before(old);
        let new = self.new_value(new);
        self.moves <= MOVES && *old != Value::Null && new == Some(old)
    }

    /// Resolves the new version of a PDF value to which an update may add, such as the list of form
    /// fields. It must be either in a new object, or in the same object as before if nothing else
    /// refers to that.
    fn resolve_extended_value(&mut self, old: &'a Value, new: &'a Value) -> Option<&'a Value> {
        let number = match new {
            Value::Reference(number) if self.visible.contains(*number) => *number,
            new => return self.new_value(new),
        };
        match self.revision.objects.get(&number) {
            _ if old != new => None,
            None => Some(self.resolve_before(old)),
            Some(object) => {
                self.allowed_objects.insert(number);
                let is_alone = self.visible.is_used_once(number);
                is_alone.then(|| object.value_unless_stream())
            }
        }
    }

    /// Returns the items that were appended to an array, or `None` if it changed in any other way.
    fn appended_items(&mut self, old: &'a Value, new: &'a Value) -> Option<&'a [Value]> {
        let new = self.resolve_extended_value(old, new)?.items_or_empty()?;
        new.strip_prefix(self.resolve_before(old).items_or_empty()?)
    }
}

/// Returns the union of the keys of two dictionaries.
fn union_of_keys<'a>(old: &'a Dictionary, new: &'a Dictionary) -> BTreeSet<&'a [u8]> {
    old.keys().chain(new.keys()).map(Vec::as_slice).collect()
}

/// Returns whether a value is a dictionary with no keys other than `keys`, and with no references.
pub(super) fn has_only_keys(value: &Value, keys: &[&[u8]]) -> bool {
    value.is_plain()
        && value
            .as_dictionary()
            .is_some_and(|entries| entries.keys().all(|key| keys.contains(&key.as_slice())))
}

/// Returns whether a rectangle is missing or is a single point, so that its field is not displayed.
fn is_empty(rectangle: &Value) -> bool {
    match rectangle.items_or_empty() {
        Some([left, bottom, right, top]) => left == right && bottom == top,
        items => items.is_some_and(<[Value]>::is_empty),
    }
}
