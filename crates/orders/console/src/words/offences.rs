//! The French and German names of the offence codes that the sample policies and orders use.

use bailiwick_answer::Language;
use bailiwick_policy::vocabulary::CaseType;

use crate::texts::offences::*;

/// Translates an offence code. Returns `None` in English, which the codes are written in, and for
/// a code that an operator has added to a policy.
pub(crate) fn translate(language: Language, code: &str) -> Option<&'static str> {
    if language == Language::English {
        return None;
    }

    let name = match code {
        "apostasy" => APOSTASY,
        "attack-on-information-systems" => ATTACK_ON_INFORMATION_SYSTEMS,
        "child-sexual-abuse" => CHILD_SEXUAL_ABUSE,
        "criticism-of-the-government" => CRITICISM_OF_THE_GOVERNMENT,
        "defamation" => DEFAMATION,
        "defamation-of-the-state" => DEFAMATION_OF_THE_STATE,
        "fraud" => FRAUD,
        "fraud-of-non-cash-payment" => FRAUD_OF_NON_CASH_PAYMENT,
        "incitement" => INCITEMENT,
        "insult" => INSULT,
        "insulting-the-state" => INSULTING_THE_STATE,
        "malicious-communication" => MALICIOUS_COMMUNICATION,
        "other" => OTHER,
        "press-offence" => PRESS_OFFENCE,
        "rumours" => RUMOURS,
        "seditious-speech" => SEDITIOUS_SPEECH,
        "terrorist-offence" => TERRORIST_OFFENCE,
        "unlicensed-assembly" => UNLICENSED_ASSEMBLY,
        _ => {
            return CaseType::from_word(code).map(|kind| super::codes::case_type(language, kind));
        }
    };

    Some(language.of(name))
}

#[cfg(test)]
mod tests {
    use bailiwick_policy::Policy;
    use bailiwick_policy::vocabulary::DataCategory;

    use super::*;

    #[test]
    fn every_offence_of_the_sample_policies_is_translated() {
        for text in [
            include_str!("../../../../../config/policies/AE.toml"),
            include_str!("../../../../../config/policies/BR.toml"),
            include_str!("../../../../../config/policies/DE.toml"),
            include_str!("../../../../../config/policies/EU.toml"),
            include_str!("../../../../../config/policies/FR.toml"),
            include_str!("../../../../../config/policies/GB.toml"),
            include_str!("../../../../../config/policies/IN.toml"),
            include_str!("../../../../../config/policies/US.toml"),
        ] {
            let policy = Policy::parse(text).expect("a sample policy");
            let law = policy.law().expect("a law");
            let listed = law
                .instruments
                .values()
                .flat_map(|instrument| {
                    DataCategory::ALL
                        .iter()
                        .filter_map(|kind| instrument.terms(*kind))
                })
                .flat_map(|terms| &terms.listed_offences);

            for code in listed
                .chain(&law.safeguards.speech_offences)
                .chain(law.safeguards.refused_offences.keys())
            {
                let name = translate(Language::French, code.as_str());
                assert!(name.is_some(), "{code}");
            }
        }
    }
}
