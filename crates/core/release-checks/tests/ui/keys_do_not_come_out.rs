use bailiwick_release_checks::MemberKeys;
use bailiwick_types::{Jurisdiction, KeyId};

fn steal(keys: &MemberKeys, jurisdiction: Jurisdiction, kid: KeyId) {
    let _ = keys.signing_key(); //~ E0624
    let _ = keys.period_key(jurisdiction, kid); //~ E0624
    let _ = &keys.periods; //~ E0616
}

fn main() {}
