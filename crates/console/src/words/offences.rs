//! The French and German names of the offence codes that the sample policies and orders use.

use bailiwick_answer::Language;

/// Each code with its French and its German name.
#[rustfmt::skip]
const NAMES: [[&str; 3]; 18] = [
    ["apostasy", "apostasie", "Abfall vom Glauben"],
    ["attack-on-information-systems", "attaque contre des systèmes d'information", "Angriff auf Informationssysteme"],
    ["child-sexual-abuse", "abus sexuels sur des enfants", "sexueller Missbrauch von Kindern"],
    ["criticism-of-the-government", "critique du gouvernement", "Kritik an der Regierung"],
    ["defamation", "diffamation", "üble Nachrede oder Verleumdung"],
    ["defamation-of-the-state", "diffamation de l'État", "Verleumdung des Staates"],
    ["fraud", "escroquerie", "Betrug"],
    ["fraud-of-non-cash-payment", "fraude aux moyens de paiement autres que les espèces", "Betrug mit unbaren Zahlungsmitteln"],
    ["incitement", "provocation à la haine ou à une infraction", "Aufstachelung zu Hass oder Straftaten"],
    ["insult", "injure", "Beleidigung"],
    ["insulting-the-state", "outrage à l'État", "Verunglimpfung des Staates"],
    ["malicious-communication", "communication malveillante", "böswillige Mitteilung"],
    ["other", "autre infraction", "andere Straftat"],
    ["press-offence", "délit de presse", "Pressedelikt"],
    ["rumours", "diffusion de rumeurs", "Verbreitung von Gerüchten"],
    ["seditious-speech", "propos séditieux", "aufrührerische Äußerung"],
    ["terrorist-offence", "infraction terroriste", "terroristische Straftat"],
    ["unlicensed-assembly", "rassemblement non autorisé", "nicht genehmigte Versammlung"],
];

/// Translates an offence code. Returns `None` in English, which the codes are written in, and for
/// a code that an operator has added to a policy.
pub(crate) fn translate(language: Language, code: &str) -> Option<&'static str> {
    let [_, french, german] = NAMES.into_iter().find(|[known, ..]| *known == code)?;
    match language {
        Language::English => None,
        Language::French => Some(french),
        Language::German => Some(german),
    }
}

#[cfg(test)]
mod tests {
    use bailiwick_policy::Policy;
    use bailiwick_policy::vocabulary::DataCategory;

    use super::*;

    #[test]
    fn every_offence_of_the_sample_policies_is_translated() {
        for text in [
            include_str!("../../../../config/policies/AE.toml"),
            include_str!("../../../../config/policies/EU.toml"),
            include_str!("../../../../config/policies/FR.toml"),
            include_str!("../../../../config/policies/GB.toml"),
            include_str!("../../../../config/policies/US.toml"),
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
