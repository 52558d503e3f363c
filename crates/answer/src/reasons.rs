//! Explains each refusal code to an authority: why its order is not carried out, and what it can do
//! about that.

use bailiwick_envelope::approval::RefusalCode;

/// Returns the reason for a refusal code and the remedy, each in English, French and German. The
/// remedy is empty if no correction would help. A reviewer may choose any code, so these texts
/// assume no particular rule; [`crate::failed_rule`] has the texts for each rule.
#[allow(clippy::too_many_lines, reason = "a table of texts")]
pub(crate) fn reason(code: RefusalCode) -> ([&'static str; 3], [&'static str; 3]) {
    match code {
        RefusalCode::Authenticity => (
            [
                "We could not confirm that the order comes from your authority.",
                "Nous n'avons pas pu vérifier que l'injonction émane de votre autorité.",
                "Wir konnten nicht feststellen, dass die Anordnung von Ihrer Behörde stammt.",
            ],
            [
                "If it does, please send it again through your registered channel, signed by an officer who is registered with us.",
                "Si tel est le cas, veuillez nous l'adresser à nouveau par votre canal enregistré, signée par une personne enregistrée auprès de nous.",
                "Ist das der Fall, senden Sie sie uns bitte erneut auf Ihrem bei uns registrierten Weg, unterschrieben von einer bei uns registrierten Person.",
            ],
        ),
        RefusalCode::InvalidIssuingAuthority => (
            [
                "The law requires another authority to issue or validate an order for these data.",
                "La loi exige qu'une injonction portant sur ces données soit émise ou validée par une autre autorité.",
                "Für diese Daten verlangt das Gesetz, dass eine andere Behörde die Anordnung erlässt oder bestätigt.",
            ],
            [
                "Please have your order validated by an authority that is competent for this category of data.",
                "Veuillez faire valider votre injonction par une autorité compétente pour cette catégorie de données.",
                "Bitte lassen Sie Ihre Anordnung von einer Behörde bestätigen, die für Daten dieser Kategorie zuständig ist.",
            ],
        ),
        RefusalCode::Incomplete => (
            [
                "The order lacks information that it must contain.",
                "L'injonction ne contient pas toutes les mentions obligatoires.",
                "Der Anordnung fehlen Angaben, die sie enthalten muss.",
            ],
            [
                "Please complete it and send it again.",
                "Veuillez la compléter et nous l'adresser à nouveau.",
                "Bitte ergänzen Sie sie und senden Sie sie erneut.",
            ],
        ),
        RefusalCode::ManifestErrors => (
            [
                "The order contains a manifest error.",
                "L'injonction contient une erreur manifeste.",
                "Die Anordnung enthält einen offensichtlichen Fehler.",
            ],
            [
                "Please correct it and send it again.",
                "Veuillez la corriger et nous l'adresser à nouveau.",
                "Bitte berichtigen Sie sie und senden Sie sie erneut.",
            ],
        ),
        RefusalCode::InsufficientInformation => (
            [
                "The information in the order is not sufficient for us to find the data.",
                "Les informations figurant dans l'injonction ne nous permettent pas de trouver les données.",
                "Die Angaben in der Anordnung reichen nicht aus, um die Daten zu finden.",
            ],
            [
                "Please identify each person as precisely as you can, if possible by their account. For an IP address we need the exact time with its time zone, and the source port.",
                "Veuillez désigner chaque personne aussi précisément que possible, de préférence par son compte. Pour une adresse IP, il nous faut l'heure exacte avec son fuseau horaire, ainsi que le port source.",
                "Bitte bezeichnen Sie jede Person so genau wie möglich, am besten durch ihr Konto. Zu einer IP-Adresse benötigen wir die genaue Uhrzeit mit Zeitzone und den Quellport.",
            ],
        ),
        RefusalCode::ServiceNotCovered => (
            [
                "The order concerns a service or data to which its legal basis does not apply.",
                "L'injonction porte sur un service ou des données auxquels sa base légale ne s'applique pas.",
                "Die Anordnung betrifft einen Dienst oder Daten, für die ihre Rechtsgrundlage nicht gilt.",
            ],
            ["", "", ""],
        ),
        RefusalCode::OffenceNotCovered => (
            [
                "The offence that the order names does not justify the disclosure of these data.",
                "L'infraction visée par l'injonction ne justifie pas la communication de ces données.",
                "Die in der Anordnung genannte Straftat rechtfertigt die Herausgabe dieser Daten nicht.",
            ],
            ["", "", ""],
        ),
        RefusalCode::Overbroad => (
            [
                "The order asks for more data than is necessary and proportionate for its purpose.",
                "L'injonction demande plus de données que ce qui est nécessaire et proportionné à sa finalité.",
                "Die Anordnung verlangt mehr Daten, als für ihren Zweck erforderlich und verhältnismäßig ist.",
            ],
            [
                "Please limit it to the persons, the period and the kinds of data that the case requires.",
                "Veuillez la limiter aux personnes, à la période et aux types de données que l'affaire exige.",
                "Bitte beschränken Sie sie auf die Personen, den Zeitraum und die Arten von Daten, die der Fall erfordert.",
            ],
        ),
        RefusalCode::NotReachableUseMla => (
            [
                "For these data, we cannot answer an order from your State directly.",
                "Pour ces données, nous ne pouvons pas répondre directement à une injonction de votre État.",
                "Eine Anordnung Ihres Staates können wir für diese Daten nicht unmittelbar beantworten.",
            ],
            [
                "Please send a request for mutual legal assistance.",
                "Veuillez adresser une demande d'entraide judiciaire.",
                "Bitte stellen Sie ein Rechtshilfeersuchen.",
            ],
        ),
        RefusalCode::ConflictOfLaw => (
            [
                "Carrying out the order would breach the law of another State.",
                "L'exécution de l'injonction enfreindrait le droit d'un autre État.",
                "Die Ausführung der Anordnung würde gegen das Recht eines anderen Staates verstoßen.",
            ],
            ["", "", ""],
        ),
        RefusalCode::ImmunityOrPrivilege => (
            [
                "The data appear to be protected by an immunity or a privilege.",
                "Les données semblent protégées par une immunité ou un privilège.",
                "Die Daten scheinen durch eine Immunität oder ein Vorrecht geschützt zu sein.",
            ],
            ["", "", ""],
        ),
        RefusalCode::PressOrExpression => (
            [
                "The order appears to affect the freedom of the press or of expression.",
                "L'injonction semble porter atteinte à la liberté de la presse ou à la liberté d'expression.",
                "Die Anordnung scheint die Presse- oder Meinungsfreiheit zu berühren.",
            ],
            ["", "", ""],
        ),
        RefusalCode::PoliticalOffence => (
            [
                "The order concerns a political offence.",
                "L'injonction concerne une infraction politique.",
                "Die Anordnung betrifft eine politische Straftat.",
            ],
            ["", "", ""],
        ),
        RefusalCode::FundamentalRights => (
            [
                "Carrying out the order would endanger a person's fundamental rights.",
                "L'exécution de l'injonction mettrait en danger les droits fondamentaux d'une personne.",
                "Die Ausführung der Anordnung würde die Grundrechte einer Person gefährden.",
            ],
            ["", "", ""],
        ),
        RefusalCode::NeBisInIdem => (
            [
                "The person has already been finally convicted or acquitted for the same acts.",
                "La personne a déjà été définitivement condamnée ou acquittée pour les mêmes faits.",
                "Die Person wurde wegen derselben Tat bereits rechtskräftig verurteilt oder freigesprochen.",
            ],
            ["", "", ""],
        ),
        RefusalCode::NotSuspect => (
            [
                "The order does not state that the person is a suspect, which is required for these data.",
                "L'injonction n'indique pas que la personne est suspecte, ce qui est exigé pour ces données.",
                "Die Anordnung bezeichnet die Person nicht als beschuldigt, was für diese Daten erforderlich ist.",
            ],
            [
                "If this is the case, please state it in the order.",
                "Si tel est le cas, veuillez le préciser dans l'injonction.",
                "Trifft das zu, geben Sie es bitte in der Anordnung an.",
            ],
        ),
        RefusalCode::DataNotHeld => (
            [
                "We do not hold the requested data.",
                "Nous ne détenons pas les données demandées.",
                "Die verlangten Daten sind bei uns nicht gespeichert.",
            ],
            ["", "", ""],
        ),
        RefusalCode::Expired => (
            [
                "The order is no longer valid.",
                "L'injonction n'est plus valable.",
                "Die Anordnung ist nicht mehr gültig.",
            ],
            [
                "If you still need the data, please send a new order.",
                "Si vous avez toujours besoin des données, veuillez nous adresser une nouvelle injonction.",
                "Benötigen Sie die Daten weiterhin, senden Sie uns bitte eine neue Anordnung.",
            ],
        ),
        RefusalCode::DeFactoImpossibility => (
            [
                "We cannot carry out the order, for reasons beyond our control.",
                "Nous ne pouvons pas exécuter l'injonction, pour une raison qui ne nous est pas imputable.",
                "Wir können die Anordnung aus einem Grund nicht ausführen, den wir nicht zu vertreten haben.",
            ],
            ["", "", ""],
        ),
        RefusalCode::EnforcingAuthority => (
            [
                "The enforcing authority has raised a ground for refusal.",
                "L'autorité chargée de l'exécution a invoqué un motif de refus.",
                "Die Vollstreckungsbehörde hat einen Ablehnungsgrund geltend gemacht.",
            ],
            [
                "Please contact that authority.",
                "Veuillez prendre contact avec cette autorité.",
                "Bitte wenden Sie sich an diese Behörde.",
            ],
        ),
        RefusalCode::Duplicate => (
            [
                "We have already answered an order in the same case for these data.",
                "Nous avons déjà répondu, dans la même affaire, à une injonction portant sur ces données.",
                "Eine Anordnung zu diesen Daten in derselben Sache haben wir bereits beantwortet.",
            ],
            [
                "If you did not receive that answer, please tell us.",
                "Si vous n'avez pas reçu cette réponse, veuillez nous en informer.",
                "Haben Sie die Antwort nicht erhalten, teilen Sie uns das bitte mit.",
            ],
        ),
    }
}
