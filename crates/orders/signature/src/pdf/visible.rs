//! Finds the objects of a PDF that a viewer may display: all that are reachable from its catalogue.

use std::collections::BTreeMap;

use super::additions::Addition;
use super::document::Document;
use super::value::{Object, Value, entry_or_null};

/// The catalogue entries that are never displayed: validation data and metadata.
const NOTES: [&[u8]; 3] = [b"DSS", b"Extensions", b"Metadata"];
/// The dictionary keys that indicate a script or a scripted form.
const PROGRAMS: [&[u8]; 2] = [b"JS", b"XFA"];

/// The objects of a PDF that a viewer may display.
#[derive(Debug)]
pub(super) struct VisibleObjects<'a> {
    /// The object number of the catalogue.
    pub(super) catalogue: u32,
    /// The reachable objects. Missing objects that are referred to are included, so that a later
    /// revision cannot supply them.
    objects: BTreeMap<u32, Object<'a>>,
    /// The number of references to each object.
    uses: BTreeMap<u32, usize>,
}

impl<'a> VisibleObjects<'a> {
    /// Collects all objects that are reachable from the catalogue.
    ///
    /// # Errors
    /// Fails if an object cannot be parsed, or contains a script.
    pub(super) fn read(document: &Document<'a>) -> Result<Self, Addition> {
        let Value::Reference(catalogue) = *entry_or_null(&document.trailer, b"Root") else {
            return Err(Addition::Unreadable);
        };

        let mut visible = Self {
            catalogue,
            objects: BTreeMap::new(),
            uses: BTreeMap::new(),
        };

        let mut next = vec![catalogue];
        while let Some(number) = next.pop() {
            if visible.contains(number) {
                continue;
            }

            let object = document.parse_object(number).ok_or(Addition::Unreadable)?;
            match &object.value {
                Value::Dictionary(entries) if number == catalogue => {
                    for (key, value) in entries {
                        if !NOTES.contains(&key.as_slice()) {
                            visible.follow_references(value, &mut next)?;
                        }
                    }
                }
                value => visible.follow_references(value, &mut next)?,
            }

            visible.objects.insert(number, object);
        }

        Ok(visible)
    }

    /// Counts the references in `value`, and queues their targets in `next`. Fails if the value
    /// contains a script.
    fn follow_references(&mut self, value: &Value, next: &mut Vec<u32>) -> Result<(), Addition> {
        let mut runs = false;
        value.visit_recursively(&mut |value| match value {
            Value::Reference(number) => {
                *self.uses.entry(*number).or_default() += 1;
                next.push(*number);
            }
            Value::Dictionary(entries) => {
                runs |= PROGRAMS.iter().any(|key| entries.contains_key(*key));
            }
            _ => {}
        });
        if runs { Err(Addition::Program) } else { Ok(()) }
    }

    pub(super) fn contains(&self, number: u32) -> bool {
        self.objects.contains_key(&number)
    }

    pub(super) fn object(&self, number: u32) -> Option<&Object<'a>> {
        self.objects.get(&number)
    }

    pub(super) fn objects(&self) -> impl Iterator<Item = &Object<'a>> {
        self.objects.values()
    }

    /// Returns whether there is exactly one reference to the object.
    pub(super) fn is_used_once(&self, number: u32) -> bool {
        self.uses.get(&number) == Some(&1)
    }
}
