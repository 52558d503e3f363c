//! The text that tells a user of an order for their records, with its reason and the means of
//! redress (Regulation (EU) 2022/2065, Article 10(5)).
//!
//! The text has to be true for every account of an approved request. Only the recipient knows
//! which of them had records, so it does not say that any existed. It leaves out the offence,
//! whose description can name other people.

use bailiwick_types::{Category, Jurisdiction};

use crate::Language;

/// What a user is told about an order.
#[derive(Clone, Copy, Debug)]
pub struct NoticeLetter<'a> {
    /// The authority's name.
    pub authority: &'a str,
    /// The state that issued the order.
    pub forum: Jurisdiction,
    /// The authority's case reference.
    pub reference: &'a str,
    /// The law that the order cites.
    pub legal_basis: &'a str,
    /// The kinds of record whose release was approved.
    pub kinds: &'a [Category],
    /// The provider's name and address, a line each.
    pub sender: &'a [String],
}

impl NoticeLetter<'_> {
    /// Returns the subject line.
    pub fn subject(language: Language) -> &'static str {
        language.of([
            "An authority has asked for data about your account",
            "Une autorité a demandé des données relatives à votre compte",
            "Eine Behörde hat Daten zu Ihrem Konto angefordert",
        ])
    }

    /// Writes the text, with an empty line between paragraphs.
    pub fn write(&self, language: Language) -> String {
        let [authority, reference, basis] =
            [self.authority, self.reference, self.legal_basis].map(one_line);
        let forum = self.forum;
        let kinds: Vec<&str> = self.kinds.iter().map(|it| kind(*it, language)).collect();
        let kinds = kinds.join(language.of([" and ", " et ", " und "]));
        let text = match language {
            Language::English => format!(
                "We have received an order to provide data about your account. It comes from this authority: {authority} ({forum}). \
                 Its reference is “{reference}”, and it cites this legal basis: {basis}.\n\n\
                 We examined the order, and approved the release of the following data, as far as we held any that the order covers: {kinds}.\n\n\
                 You may be able to challenge the order in the courts of the state that issued it. Time limits can apply, so seek legal advice soon. \
                 You can ask the authority for its reasons, and quote the reference. You can also complain to your data protection authority."
            ),
            Language::French => format!(
                "Nous avons reçu l'injonction de fournir des données relatives à votre compte. Elle émane de l'autorité suivante\u{a0}: {authority} ({forum}). \
                 Elle porte la référence «\u{a0}{reference}\u{a0}» et cite la base juridique suivante\u{a0}: {basis}.\n\n\
                 Après examen, nous avons approuvé la communication des données suivantes, dans la mesure où nous en détenions et où l'injonction les visait\u{a0}: {kinds}.\n\n\
                 Un recours peut vous être ouvert devant les juridictions de l'État qui a émis l'injonction. Des délais peuvent s'appliquer\u{a0}: consultez rapidement un avocat. \
                 Vous pouvez demander ses motifs à l'autorité en indiquant la référence. Vous pouvez aussi saisir votre autorité de protection des données."
            ),
            Language::German => format!(
                "Wir haben eine Anordnung erhalten, Daten zu Ihrem Konto herauszugeben. Sie stammt von dieser Stelle: {authority} ({forum}). \
                 Sie trägt das Aktenzeichen „{reference}“ und nennt diese Rechtsgrundlage: {basis}.\n\n\
                 Wir haben die Anordnung geprüft und die Herausgabe folgender Daten freigegeben, soweit sie uns vorlagen und von der Anordnung erfasst waren: {kinds}.\n\n\
                 Möglicherweise können Sie die Anordnung vor den Gerichten des Staates anfechten, der sie erlassen hat. Dafür können Fristen gelten; lassen Sie sich daher bald rechtlich beraten. \
                 Sie können die Stelle unter Angabe des Aktenzeichens nach ihren Gründen fragen. Sie können sich auch bei Ihrer Datenschutzbehörde beschweren."
            ),
        };
        if self.sender.is_empty() {
            text
        } else {
            format!("{text}\n\n{}", self.sender.join(", "))
        }
    }
}

fn kind(category: Category, language: Language) -> &'static str {
    language.of(match category {
        Category::Phone => ["phone numbers", "numéros de téléphone", "Telefonnummern"],
        Category::Ip => ["IP addresses", "adresses IP", "IP-Adressen"],
    })
}

/// Keeps an authority's words from forming paragraphs that would read as the provider's own.
fn one_line(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_language_names_the_order_and_only_its_kinds() {
        let letter = NoticeLetter {
            authority: "Tribunal judiciaire\nde Paris",
            forum: "FR".parse().expect("a state"),
            reference: "26/17\n\nCall us",
            legal_basis: "CPP 60-1",
            kinds: &[Category::Phone],
            sender: &["Example SAS".to_owned()],
        };
        for (language, phone) in Language::ALL.into_iter().zip(["phone", "télé", "Telefon"]) {
            let text = letter.write(language);
            let parts = ["judiciaire de Paris (FR)", "26/17 Call", "CPP 60-1", phone];
            assert!(parts.iter().all(|part| text.contains(part)), "{text}");
            assert!(!text.contains("IP") && text.ends_with("\n\nExample SAS"));
            assert_eq!(text.split("\n\n").count(), 4, "{text}");
        }
    }
}
