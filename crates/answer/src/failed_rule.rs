//! Explains to an authority which rule its order has failed. Several rules share a refusal code, so
//! the code's general reason and remedy ([`crate::reasons`]) are not true for all of them.

use bailiwick_envelope::approval::RefusalCode as Code;

/// A text in English, French and German.
type Text = [&'static str; 3];

/// The remedy for a refusal that no correction of the order would avoid.
const NOTHING: Text = ["", "", ""];
/// The remedy for an authority that the register does not confirm.
const CONTACT_US: Text = [
    "Please contact us, so that we can verify your authority's details.",
    "Veuillez prendre contact avec nous, afin que nous puissions vérifier les coordonnées de votre autorité.",
    "Bitte wenden Sie sich an uns, damit wir die Angaben zu Ihrer Behörde prüfen können.",
];
/// The reason for an offence that the policy excludes.
const EXCLUDED: Text = [
    "Under our disclosure policy, we do not disclose data for the offence that the order names, whatever sentence it carries.",
    "En vertu de nos règles de communication des données, nous ne communiquons pas de données pour l'infraction visée par l'injonction, quelle que soit la peine encourue.",
    "Nach unseren Richtlinien für Auskünfte geben wir wegen der in der Anordnung genannten Straftat keine Daten heraus, unabhängig von der angedrohten Strafe.",
];

/// The explanation of one failed rule.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FailedRule {
    /// The rule's number.
    pub(crate) rule: u8,
    /// Whether the code's general reason is true for this rule. If not, the code's box in Annex III
    /// and its article of the regulation do not apply either.
    pub(crate) is_general: bool,
    pub(crate) why: Text,
    /// The remedy, if it differs from the code's.
    pub(crate) remedy: Option<Text>,
}

impl FailedRule {
    /// Returns the explanation of a rule that failed with `code`, or `None` if the code's general
    /// reason says everything.
    #[allow(clippy::too_many_lines, reason = "a table of texts")]
    pub(crate) fn new(rule: u8, code: Code) -> Option<Self> {
        let adds = |why: Text, remedy: Option<Text>| Self {
            rule,
            is_general: true,
            why,
            remedy,
        };
        let replaces = |why: Text, remedy: Text| Self {
            rule,
            is_general: false,
            why,
            remedy: Some(remedy),
        };
        Some(match (rule, code) {
            (1, Code::InvalidIssuingAuthority) => replaces(
                [
                    "Your authority is not currently registered with us for orders of this type.",
                    "Votre autorité n'est pas actuellement enregistrée auprès de nous pour ce type d'injonction.",
                    "Ihre Behörde ist bei uns derzeit nicht für Anordnungen dieser Art registriert.",
                ],
                CONTACT_US,
            ),
            (1, Code::Authenticity) => adds(
                [
                    "We accept orders only from a registered authority whose identity we can verify.",
                    "Nous n'acceptons que les injonctions d'une autorité enregistrée dont nous pouvons vérifier l'identité.",
                    "Wir nehmen Anordnungen nur von registrierten Behörden an, deren Identität wir prüfen können.",
                ],
                Some(CONTACT_US),
            ),
            (2, Code::Authenticity) => adds(
                [
                    "It does not bear a valid electronic signature of an officer who is registered with us.",
                    "Elle ne porte pas la signature électronique valable d'une personne enregistrée auprès de nous.",
                    "Sie trägt keine gültige elektronische Signatur einer bei uns registrierten Person.",
                ],
                None,
            ),
            (4, Code::ServiceNotCovered) => replaces(
                [
                    "This type of order cannot be used to obtain the requested category of data.",
                    "Ce type d'injonction ne permet pas d'obtenir la catégorie de données demandée.",
                    "Mit dieser Art von Anordnung können Daten der verlangten Kategorie nicht erlangt werden.",
                ],
                [
                    "Please use the type of order that the law provides for these data.",
                    "Veuillez recourir au type d'injonction que la loi prévoit pour ces données.",
                    "Bitte verwenden Sie die Art von Anordnung, die das Gesetz für diese Daten vorsieht.",
                ],
            ),
            (5, Code::InvalidIssuingAuthority) => adds(
                [
                    "According to our records, your authority may not order this category of data in the capacity that the order states.",
                    "Selon nos informations, votre autorité ne peut pas ordonner la production de cette catégorie de données en la qualité indiquée dans l'injonction.",
                    "Nach unseren Unterlagen darf Ihre Behörde in der angegebenen Eigenschaft Daten dieser Kategorie nicht verlangen.",
                ],
                Some([
                    "Please have the order issued by a competent authority, or tell us if our records are wrong.",
                    "Veuillez faire émettre l'injonction par une autorité compétente, ou nous signaler si nos informations sont inexactes.",
                    "Bitte lassen Sie die Anordnung von einer zuständigen Behörde erlassen, oder teilen Sie uns mit, falls unsere Unterlagen unrichtig sind.",
                ]),
            ),
            (6, Code::InvalidIssuingAuthority) => adds(
                [
                    "We have no record that such an authority has validated your order.",
                    "Nous n'avons pas enregistré de validation de votre injonction par une autorité compétente.",
                    "Bei uns ist nicht vermerkt, dass eine zuständige Behörde Ihre Anordnung bestätigt hat.",
                ],
                None,
            ),
            (6, Code::Authenticity) => replaces(
                [
                    "We could not confirm that the validating authority named in the order has validated it.",
                    "Nous n'avons pas pu vérifier que l'autorité de validation désignée dans l'injonction l'a validée.",
                    "Wir konnten nicht feststellen, dass die darin genannte Behörde die Anordnung bestätigt hat.",
                ],
                [
                    "Please send the order again with that authority's electronic signature.",
                    "Veuillez nous adresser à nouveau l'injonction, revêtue de la signature électronique de cette autorité.",
                    "Bitte senden Sie uns die Anordnung erneut, mit der elektronischen Signatur dieser Behörde.",
                ],
            ),
            (7, Code::Authenticity) => replaces(
                [
                    "We could not verify the order's signature: either its files are not the ones that were signed, or the signer's certificate was not valid at the time of signing.",
                    "Nous n'avons pas pu vérifier la signature de l'injonction : soit ses fichiers ne sont pas ceux qui ont été signés, soit le certificat n'était pas valable à la date de la signature.",
                    "Wir konnten die Signatur der Anordnung nicht bestätigen: Entweder sind ihre Dateien nicht die signierten, oder das Zertifikat war beim Signieren nicht gültig.",
                ],
                [
                    "Please sign the order with a valid certificate, and send it again with all its files.",
                    "Veuillez signer l'injonction avec un certificat valable et nous l'adresser à nouveau avec tous ses fichiers.",
                    "Bitte signieren Sie die Anordnung mit einem gültigen Zertifikat, und senden Sie sie erneut mit allen Dateien.",
                ],
            ),
            (7, Code::Expired) => adds(
                [
                    "We may carry out an order only within its period of validity.",
                    "Nous ne pouvons exécuter une injonction que pendant sa période de validité.",
                    "Wir dürfen eine Anordnung nur innerhalb ihrer Geltungsdauer ausführen.",
                ],
                None,
            ),
            (10, Code::OffenceNotCovered) => adds(
                [
                    "The offence does not reach the seriousness that the law requires for this category of data.",
                    "L'infraction n'atteint pas le seuil de gravité exigé par la loi pour cette catégorie de données.",
                    "Die Straftat erreicht nicht die Schwere, die das Gesetz für Daten dieser Kategorie verlangt.",
                ],
                None,
            ),
            (11, Code::OffenceNotCovered) => replaces(
                [
                    "We disclose data only if the conduct is also an offence both where the data are kept and where we are established. The conduct that the order describes does not meet this condition.",
                    "Nous ne communiquons des données que si les faits constituent aussi une infraction tant au lieu de conservation des données qu'à celui de notre établissement. Les faits décrits dans l'injonction ne remplissent pas cette condition.",
                    "Wir geben Daten nur heraus, wenn das Verhalten sowohl am Ort der Speicherung als auch an unserem Sitz strafbar ist. Das in der Anordnung beschriebene Verhalten erfüllt diese Voraussetzung nicht.",
                ],
                NOTHING,
            ),
            // A policy chooses the code for each offence that it excludes. These codes name the
            // reason for the exclusion.
            (
                12,
                Code::PoliticalOffence
                | Code::FundamentalRights
                | Code::PressOrExpression
                | Code::ConflictOfLaw,
            ) => adds(EXCLUDED, None),
            (12, _) => replaces(EXCLUDED, NOTHING),
            (13, Code::OffenceNotCovered) => replaces(
                [
                    "We disclose data only if the conduct also breaches our terms of service. The order does not show such a breach.",
                    "Nous ne communiquons des données que si les faits enfreignent aussi nos conditions d'utilisation. L'injonction ne fait pas apparaître un tel manquement.",
                    "Wir geben Daten nur heraus, wenn das Verhalten auch gegen unsere Nutzungsbedingungen verstößt. Ein solcher Verstoß ergibt sich aus der Anordnung nicht.",
                ],
                [
                    "If our service was used for the conduct, please describe how.",
                    "Si notre service a été utilisé pour commettre les faits, veuillez préciser de quelle manière.",
                    "Wurde unser Dienst für die Tat benutzt, legen Sie bitte dar, auf welche Weise.",
                ],
            ),
            (13, Code::NotSuspect) => replaces(
                [
                    "The order concerns a victim or a witness. We disclose these data only about a person who is suspected, accused or convicted of the offence.",
                    "L'injonction vise une victime ou un témoin. Nous ne communiquons ces données qu'au sujet d'une personne soupçonnée, poursuivie ou condamnée pour l'infraction.",
                    "Die Anordnung betrifft ein Opfer oder einen Zeugen. Wir geben diese Daten nur zu Personen heraus, die der Tat verdächtig, angeklagt oder ihretwegen verurteilt sind.",
                ],
                NOTHING,
            ),
            (15, Code::Overbroad) => adds(
                [
                    "The period that it covers is too long.",
                    "La période qu'elle couvre est trop longue.",
                    "Der erfasste Zeitraum ist zu lang.",
                ],
                Some([
                    "Please limit it to a shorter period.",
                    "Veuillez la limiter à une période plus courte.",
                    "Bitte beschränken Sie sie auf einen kürzeren Zeitraum.",
                ]),
            ),
            (16, Code::Overbroad) => adds(
                [
                    "It concerns too many persons or records.",
                    "Elle vise trop de personnes ou de données.",
                    "Sie betrifft zu viele Personen oder Datensätze.",
                ],
                None,
            ),
            (17, Code::ServiceNotCovered) => replaces(
                [
                    "The order asks for a kind of data, or for a search by phone number or IP address, that we cannot provide for this type of order and its stated purpose.",
                    "L'injonction demande un type de données, ou une recherche par numéro de téléphone ou par adresse IP, que nous ne pouvons pas fournir pour ce type d'injonction et la finalité indiquée.",
                    "Die Anordnung verlangt eine Art von Daten oder eine Suche nach Telefonnummer oder IP-Adresse, die wir für diese Art von Anordnung und den angegebenen Zweck nicht bereitstellen können.",
                ],
                [
                    "Please identify each person by their account, and ask only for data that this type of order covers.",
                    "Veuillez désigner chaque personne par son compte et ne demander que les données relevant de ce type d'injonction.",
                    "Bitte bezeichnen Sie jede Person durch ihr Konto, und verlangen Sie nur Daten, die diese Art von Anordnung erfasst.",
                ],
            ),
            (21, Code::Authenticity) => replaces(
                [
                    "We could not confirm this order as an emergency order of your authority.",
                    "Nous n'avons pas pu confirmer cette injonction en tant qu'injonction d'urgence de votre autorité.",
                    "Wir konnten diese Anordnung nicht als Notfallanordnung Ihrer Behörde bestätigen.",
                ],
                [
                    "If a life is in danger, please call us at once. Otherwise, please send an ordinary order.",
                    "Si une vie est en danger, veuillez nous appeler immédiatement. Dans le cas contraire, veuillez nous adresser une injonction ordinaire.",
                    "Ist ein Leben in Gefahr, rufen Sie uns bitte sofort an. Andernfalls senden Sie uns bitte eine gewöhnliche Anordnung.",
                ],
            ),
            (22, Code::InvalidIssuingAuthority) => adds(
                [
                    "We have no record that your emergency order was validated within the time allowed.",
                    "Nous n'avons pas enregistré de validation de votre injonction d'urgence dans le délai imparti.",
                    "Bei uns ist nicht vermerkt, dass Ihre Notfallanordnung fristgerecht bestätigt wurde.",
                ],
                None,
            ),
            _ => return None,
        })
    }
}
