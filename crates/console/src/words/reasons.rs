//! The translated explanations of why a rule does not pass. An approver's own wording is part of
//! signed data, and too terse for display.

use bailiwick_answer::Language;
use bailiwick_policy::Reason;

use super::Text;

/// An approver's reason or a parser's remark, formatted for display.
pub(crate) struct LocalisedReason {
    pub(crate) text: String,
    /// The language code of `text`.
    pub(crate) language: &'static str,
}

/// Translates a reason given in an approver's wording. An unknown reason stays in English.
pub(crate) fn translate(language: Language, words: &str) -> LocalisedReason {
    match Reason::from_word(words) {
        Some(known) => LocalisedReason {
            text: reason(language, known).to_owned(),
            language: language.as_str(),
        },
        None => LocalisedReason {
            text: words.to_owned(),
            language: Language::English.as_str(),
        },
    }
}

/// Returns the translated explanation of a reason.
pub(crate) fn reason(language: Language, reason: Reason) -> &'static str {
    language.of(texts_of(reason))
}

#[allow(clippy::too_many_lines, reason = "a table of texts")]
fn texts_of(reason: Reason) -> Text {
    match reason {
        Reason::LookAlikeAuthority => [
            "The authority has almost the same name as an accepted one, but is a different authority.",
            "L'autorité porte presque le même nom qu'une autorité admise, mais c'en est une autre.",
            "Die Behörde heißt fast wie eine zugelassene, ist aber eine andere.",
        ],
        Reason::AuthorityNotListed => [
            "The authority is not on the list of accepted authorities.",
            "L'autorité ne figure pas sur la liste des autorités admises.",
            "Die Behörde steht nicht auf der Liste der zugelassenen Behörden.",
        ],
        Reason::OtherAuthorityNamed => [
            "The order names a different authority.",
            "L'injonction désigne une autre autorité.",
            "Die Anordnung nennt eine andere Behörde.",
        ],
        Reason::AuthorityNotRegistered => [
            "The authority is not in our register.",
            "L'autorité ne figure pas dans notre registre.",
            "Die Behörde steht nicht in unserem Register.",
        ],
        Reason::OtherAuthorityRegistered => [
            "The entry in the register belongs to a different authority.",
            "L'inscription au registre concerne une autre autorité.",
            "Der Eintrag im Register gehört zu einer anderen Behörde.",
        ],
        Reason::AuthorityNotConfirmed => [
            "The authority's entry in this jurisdiction's register has not taken effect.",
            "L'inscription de l'autorité au registre de cette juridiction n'est pas en vigueur.",
            "Der Eintrag der Behörde im Register dieses Rechtsraums ist nicht wirksam.",
        ],
        Reason::AuthorityInactive => [
            "The authority is not yet accepted, or is no longer accepted.",
            "L'autorité n'est pas encore admise, ou ne l'est plus.",
            "Die Behörde ist noch nicht oder nicht mehr zugelassen.",
        ],
        Reason::AuthorityWithoutKey => [
            "The register has no key for this authority.",
            "Le registre ne contient aucune clé de cette autorité.",
            "Im Register steht kein Schlüssel dieser Behörde.",
        ],
        Reason::OrderUnsigned => [
            "The order is not signed, so it cannot be approved.",
            "L'injonction n'est pas signée. Elle ne peut donc pas être approuvée.",
            "Die Anordnung ist nicht unterschrieben und kann daher nicht genehmigt werden.",
        ],
        Reason::OfficerNotRegistered => [
            "The officer who signed is not in our register.",
            "La personne qui a signé ne figure pas dans notre registre.",
            "Wer unterschrieben hat, steht nicht in unserem Register.",
        ],
        Reason::OtherOfficerRegistered => [
            "The entry in the register belongs to a different officer.",
            "L'inscription au registre concerne une autre personne.",
            "Der Eintrag im Register gehört zu einer anderen Person.",
        ],
        Reason::OfficerOfOtherAuthority => [
            "The officer who signed belongs to a different authority.",
            "La personne qui a signé appartient à une autre autorité.",
            "Wer unterschrieben hat, gehört zu einer anderen Behörde.",
        ],
        Reason::OfficerInactive => [
            "The officer who signed is not yet authorised, or is no longer authorised.",
            "La personne qui a signé n'est pas encore habilitée, ou ne l'est plus.",
            "Wer unterschrieben hat, ist noch nicht oder nicht mehr zugelassen.",
        ],
        Reason::OtherKeySigned => [
            "The order was not signed with the key of the officer it names.",
            "L'injonction est signée avec une autre clé que celle de la personne désignée.",
            "Die Anordnung ist mit einem anderen Schlüssel unterschrieben als dem der genannten Person.",
        ],
        Reason::EmergencyUnsigned => [
            "An emergency order must be signed by the officer it names, and this one is not.",
            "En cas d'urgence, la personne désignée doit signer elle-même l'injonction. Elle ne l'a pas fait.",
            "In einem Notfall muss die genannte Person die Anordnung selbst unterschreiben. Das hat sie nicht getan.",
        ],
        Reason::SealNotAccepted => [
            "The order has only the authority's seal. The policy requires the officer's signature.",
            "L'injonction ne porte que le cachet de l'autorité. Les règles exigent la signature de la personne désignée.",
            "Die Anordnung trägt nur das Siegel der Behörde. Die Regeln verlangen die Unterschrift der genannten Person.",
        ],
        Reason::SealedFilesToCompare => [
            "The authority's seal covers the attached files. Does the order say the same as they do?",
            "Le cachet de l'autorité porte sur les fichiers joints. L'injonction dit-elle la même chose ?",
            "Das Siegel der Behörde gilt für die beigefügten Dateien. Steht in der Anordnung dasselbe?",
        ],
        Reason::SealMayBeRevoked => [
            "The authority's seal covers the attached files. Does the order say the same as they do? It is not known whether the seal has been revoked.",
            "Le cachet de l'autorité porte sur les fichiers joints. L'injonction dit-elle la même chose ? On ne sait pas si le cachet a été révoqué.",
            "Das Siegel der Behörde gilt für die beigefügten Dateien. Steht in der Anordnung dasselbe? Ob das Siegel widerrufen wurde, ist nicht bekannt.",
        ],
        Reason::CallBackNotAccepted => [
            "The order was typed in from its original, and the policy does not accept a call-back for it.",
            "L'injonction a été saisie d'après son original, et les règles n'admettent pas de rappel dans ce cas.",
            "Die Anordnung wurde vom Original abgeschrieben, und die Regeln lassen dafür keinen Rückruf zu.",
        ],
        Reason::TranscriptionUnsigned => [
            "The person who typed the order in has not signed the transcription.",
            "La personne qui a saisi l'injonction n'a pas signé la transcription.",
            "Die Person, die die Anordnung eingetragen hat, hat die Abschrift nicht unterschrieben.",
        ],
        Reason::TranscriptionToCompare => [
            "A clerk typed the order in, and the authority confirmed it in a call-back. Does it say what the original says?",
            "L'injonction a été saisie à la main, et l'autorité l'a confirmée lors d'un rappel. Est-elle conforme à l'original ?",
            "Die Anordnung wurde abgeschrieben und von der Behörde im Rückruf bestätigt. Entspricht sie dem Original?",
        ],
        Reason::ValidatorNotCalledBack => [
            "The validating authority has not confirmed the order in a call-back.",
            "L'autorité de validation n'a pas confirmé l'injonction lors d'un rappel.",
            "Die bestätigende Behörde hat die Anordnung nicht im Rückruf bestätigt.",
        ],
        Reason::ReceiptUnknown => [
            "It is not known when the order was received.",
            "La date de réception n'est pas connue.",
            "Der Zeitpunkt des Eingangs ist nicht bekannt.",
        ],
        Reason::ArrivalShortensWait => [
            "The clerk states that the order arrived before it was entered, which shortens the wait for the enforcing authority. Check that date against the original.",
            "Selon la personne qui l'a saisie, l'injonction est arrivée avant sa saisie, ce qui réduit le temps d'attente accordé à l'autorité chargée de l'exécution. Vérifiez cette date sur l'original.",
            "Laut Eintrag ist die Anordnung schon früher eingegangen. Das verkürzt die Wartezeit für Einwände der Vollstreckungsbehörde. Prüfen Sie das Datum anhand des Originals.",
        ],
        Reason::PolicyNotInForceAtReceipt => [
            "The policy was not yet in force when the order was received.",
            "Les règles n'étaient pas encore en vigueur à la réception.",
            "Die Regeln galten beim Eingang noch nicht.",
        ],
        Reason::InstrumentUnknown => [
            "The policy for the issuing state does not recognise this kind of order.",
            "Les règles de cet État ne connaissent pas ce type d'injonction.",
            "Die Regeln dieses Staates kennen diese Art von Anordnung nicht.",
        ],
        Reason::InstrumentNotForCategory => [
            "This kind of order cannot be used to ask for this category of data.",
            "Ce type d'injonction ne permet pas de demander ces données.",
            "Mit dieser Art von Anordnung können solche Daten nicht verlangt werden.",
        ],
        Reason::IssuerInOtherRole => [
            "According to the register, the authority acts in a different capacity.",
            "Selon le registre, l'autorité agit en une autre qualité.",
            "Laut Register handelt die Behörde in einer anderen Eigenschaft.",
        ],
        Reason::AuthorityNotCompetent => [
            "The authority is not competent for this category of data.",
            "L'autorité n'est pas compétente pour ces données.",
            "Die Behörde ist für solche Daten nicht zuständig.",
        ],
        Reason::SubjectAccessByAuthority => [
            "Only the provider's own office may pass on a user's request for their own data.",
            "Seul le service interne du fournisseur peut transmettre la demande d'accès d'un utilisateur.",
            "Nur die eigene Stelle des Anbieters darf das Auskunftsersuchen eines Nutzers weitergeben.",
        ],
        Reason::OfficeWithOtherInstrument => [
            "The provider's own office may only pass on users' requests for their own data.",
            "Le service interne du fournisseur ne peut transmettre que les demandes d'accès des utilisateurs.",
            "Die eigene Stelle des Anbieters darf nur Auskunftsersuchen von Nutzern weitergeben.",
        ],
        Reason::IssuerNotAllowed => [
            "The issuer of the order may not ask for this category of data.",
            "L'auteur de l'injonction n'a pas le droit de demander ces données.",
            "Wer die Anordnung erlassen hat, darf solche Daten nicht verlangen.",
        ],
        Reason::ValidatorMissing => [
            "No competent authority has validated the order.",
            "Aucune autorité compétente n'a validé l'injonction.",
            "Keine zuständige Stelle hat die Anordnung bestätigt.",
        ],
        Reason::ValidatorNotAllowed => [
            "The validating authority may not ask for this category of data itself.",
            "L'autorité qui a validé l'injonction n'a pas elle-même le droit de demander ces données.",
            "Die bestätigende Stelle darf solche Daten selbst nicht verlangen.",
        ],
        Reason::ValidatorNotVerified => [
            "The signature of the validating authority has not been verified.",
            "La signature de l'autorité de validation n'a pas été vérifiée.",
            "Die Unterschrift der bestätigenden Stelle wurde nicht geprüft.",
        ],
        Reason::DocumentsMissing => [
            "No document is attached.",
            "Aucun document n'est joint.",
            "Es liegt kein Dokument bei.",
        ],
        Reason::DocumentsDiffer => [
            "The attached documents are not those that the order names, or they have been changed.",
            "Les documents joints ne sont pas ceux que l'injonction désigne, ou ont été modifiés.",
            "Die beigefügten Dokumente sind nicht die genannten, oder sie wurden verändert.",
        ],
        Reason::SignedOutsideCertificate => [
            "The signer's certificate was not valid at the time of signing.",
            "Le certificat de signature n'était pas valable à la date de la signature.",
            "Das Zertifikat war nicht gültig, als unterschrieben wurde.",
        ],
        Reason::SignedBeforeIssue => [
            "The order was signed before its date of issue.",
            "L'injonction a été signée avant la date à laquelle elle a été émise.",
            "Die Anordnung wurde unterschrieben, bevor sie erlassen war.",
        ],
        Reason::OrderNotValidYet => [
            "The order is not valid yet.",
            "L'injonction n'est pas encore valable.",
            "Die Anordnung gilt noch nicht.",
        ],
        Reason::OrderExpired => [
            "The order has expired.",
            "L'injonction n'est plus valable.",
            "Die Anordnung gilt nicht mehr.",
        ],
        Reason::LegalBasisMissing => [
            "No legal basis is given.",
            "La base légale n'est pas indiquée.",
            "Die Rechtsgrundlage ist nicht angegeben.",
        ],
        Reason::OtherLegalBasis => [
            "The order cites a different legal basis from the request.",
            "L'injonction cite une autre base légale.",
            "Die Anordnung nennt eine andere Rechtsgrundlage.",
        ],
        Reason::LegalBasisUnknown => [
            "The legal basis cited does not provide for this kind of order.",
            "Ce type d'injonction ne repose pas sur la base légale citée.",
            "Diese Art von Anordnung beruht nicht auf der genannten Rechtsgrundlage.",
        ],
        Reason::ReferenceMissing => [
            "No case reference is given.",
            "La référence de l'affaire n'est pas indiquée.",
            "Das Aktenzeichen ist nicht angegeben.",
        ],
        Reason::OtherReference => [
            "The order has a different case reference from the request.",
            "L'injonction porte une autre référence.",
            "Die Anordnung nennt ein anderes Aktenzeichen.",
        ],
        Reason::OffenceMissing => [
            "No offence is named.",
            "L'infraction n'est pas indiquée.",
            "Die Straftat ist nicht angegeben.",
        ],
        Reason::ConductNotDescribed => [
            "The alleged conduct is not described.",
            "Les faits ne sont pas décrits.",
            "Die Tat ist nicht beschrieben.",
        ],
        Reason::EarlierNotLookedUp => [
            "Nobody has checked for earlier requests.",
            "Personne n'a recherché de demandes antérieures.",
            "Niemand hat nach früheren Ersuchen gesucht.",
        ],
        Reason::AnsweredBefore => [
            "This authority has already had an answer to the same request in the same case.",
            "La même autorité a déjà reçu une réponse à la même demande, dans la même affaire.",
            "Dieselbe Behörde hat im selben Verfahren auf dieselbe Frage schon eine Antwort erhalten.",
        ],
        Reason::AskedElsewhere => [
            "Another request concerned the same order or the same person.",
            "La même injonction, ou la même personne, a fait l'objet d'une autre demande.",
            "Dieselbe Anordnung oder dieselbe Person war Gegenstand eines anderen Ersuchens.",
        ],
        Reason::NoEmergencyForCategory => [
            "The policy has no emergency procedure for this category of data.",
            "Les règles ne prévoient pas de procédure d'urgence pour ces données.",
            "Für solche Daten sehen die Regeln kein Notfallverfahren vor.",
        ],
        Reason::ThreatMissing => [
            "The order does not say what the danger is.",
            "L'injonction n'indique aucun danger.",
            "Die Anordnung nennt keine Gefahr.",
        ],
        Reason::EmergencyOfficerUnknown => [
            "The officer who claims the emergency is not in the register.",
            "La personne qui a signé ne figure pas au registre.",
            "Wer unterschrieben hat, steht nicht im Register.",
        ],
        Reason::NotCalledBackYet => [
            "The authority has not been called back yet.",
            "L'autorité n'a pas encore été rappelée.",
            "Die Behörde wurde noch nicht zurückgerufen.",
        ],
        Reason::NotCalledBack => [
            "The authority was not called back.",
            "L'autorité n'a pas été rappelée.",
            "Die Behörde wurde nicht zurückgerufen.",
        ],
        Reason::CalledBackByEnterer => [
            "The authority was called back by the same person who entered the request.",
            "La personne qui a saisi la demande a elle-même rappelé l'autorité.",
            "Die Behörde wurde von derselben Person zurückgerufen, die das Ersuchen eingetragen hat.",
        ],
        Reason::CalledBackElsewhere => [
            "The authority was not called back on the number in the register.",
            "L'autorité n'a pas été rappelée au numéro inscrit au registre.",
            "Die Behörde wurde nicht unter der Nummer aus dem Register zurückgerufen.",
        ],
        Reason::CallBackNotConfirmed => [
            "The authority did not confirm the order by phone.",
            "L'autorité n'a pas confirmé l'injonction au téléphone.",
            "Die Behörde hat die Anordnung am Telefon nicht bestätigt.",
        ],
        Reason::TooManyEmergencies => [
            "This officer has claimed more emergencies today than the policy allows.",
            "La même personne a invoqué trop d'urgences aujourd'hui.",
            "Dieselbe Person hat heute zu viele Notfälle gemeldet.",
        ],
        Reason::FirstOrderIsEmergency => [
            "No earlier order from this officer is on record, and this one claims an emergency.",
            "C'est la première injonction de cette personne, et elle invoque une urgence.",
            "Es ist die erste Anordnung dieser Person, und sie beruft sich auf einen Notfall.",
        ],
        Reason::TooManyUnsignedEmergencies => [
            "This authority has sent more emergencies without an officer's signature today than the policy allows.",
            "Cette autorité a envoyé aujourd'hui plus d'urgences sans signature de leur auteur que les règles ne le permettent.",
            "Diese Behörde hat heute mehr Notfälle ohne Unterschrift der zuständigen Person geschickt, als die Regeln erlauben.",
        ],
        Reason::EmergencyByCallBack => [
            "This emergency has neither an electronic signature nor a seal. Only a call to the authority confirms it.",
            "Cette urgence ne porte ni signature électronique ni cachet. Seul un appel à l'autorité la confirme.",
            "Dieser Notfall trägt weder eine elektronische Unterschrift noch ein Siegel. Nur ein Anruf bei der Behörde bestätigt ihn.",
        ],
        Reason::NoValidationTimer => [
            "No deadline is set for validating the order afterwards.",
            "Aucun délai n'est fixé pour la validation ultérieure.",
            "Für die spätere Bestätigung ist keine Frist gesetzt.",
        ],
        Reason::ValidationTooLate => [
            "The deadline for validation is later than the policy allows.",
            "Le délai fixé pour la validation est plus long que les règles ne le permettent.",
            "Die Frist für die Bestätigung ist länger, als die Regeln erlauben.",
        ],
        Reason::ValidationMissed => [
            "The deadline has passed, and no validation of the order is recorded.",
            "Le délai est écoulé, et aucune validation de l'injonction n'est enregistrée.",
            "Die Frist ist abgelaufen, und keine Bestätigung der Anordnung ist vermerkt.",
        ],
        Reason::EnforcingNotNotified => [
            "The enforcing authority has not been notified.",
            "L'autorité chargée de l'exécution n'a pas été informée.",
            "Die Vollstreckungsbehörde wurde nicht unterrichtet.",
        ],
        Reason::EnforcingObjects => [
            "The enforcing authority objects.",
            "L'autorité chargée de l'exécution a des objections.",
            "Die Vollstreckungsbehörde erhebt Einwände.",
        ],
        Reason::EnforcingMayObject => [
            "The enforcing authority still has time to object.",
            "L'autorité chargée de l'exécution peut encore soulever des objections.",
            "Die Vollstreckungsbehörde kann noch Einwände erheben.",
        ],
        Reason::NoticeMissing => [
            "It is not recorded whether the person is to be informed.",
            "Il n'est pas indiqué si la personne doit être informée.",
            "Es ist nicht vermerkt, ob die Person unterrichtet wird.",
        ],
        Reason::ProviderDoesNotInform => [
            "Under this policy, it is not for the provider to inform the person.",
            "Selon ces règles, ce n'est pas au fournisseur d'informer la personne.",
            "Nach diesen Regeln unterrichtet nicht der Anbieter die Person.",
        ],
        Reason::OrderHasGag => [
            "The order forbids informing the person.",
            "L'injonction interdit d'informer la personne.",
            "Die Anordnung verbietet, die Person zu unterrichten.",
        ],
        Reason::OtherGag => [
            "The recorded ban on informing the person differs from the one in the order.",
            "L'interdiction d'informer la personne n'est pas celle de l'injonction.",
            "Das vermerkte Verbot, die Person zu unterrichten, ist nicht das der Anordnung.",
        ],
        Reason::GagTooLong => [
            "The order forbids informing the person for longer than the policy allows.",
            "L'injonction interdit d'informer la personne plus longtemps que les règles ne le permettent.",
            "Das Verbot, die Person zu unterrichten, gilt länger, als die Regeln erlauben.",
        ],
        Reason::HoldMissing => [
            "The records are not protected from deletion.",
            "Les données ne sont pas protégées contre la suppression.",
            "Die Datensätze sind nicht vor dem Löschen geschützt.",
        ],
        Reason::HoldNotYet => [
            "The records are not yet protected from deletion.",
            "Les données ne sont pas encore protégées contre la suppression.",
            "Die Datensätze sind noch nicht vor dem Löschen geschützt.",
        ],
        Reason::HoldEnded => [
            "The records are no longer protected from deletion.",
            "Les données ne sont plus protégées contre la suppression.",
            "Die Datensätze sind nicht mehr vor dem Löschen geschützt.",
        ],
        Reason::ScopeEmpty => [
            "The request does not ask for anything.",
            "La demande ne porte sur rien.",
            "Das Ersuchen verlangt nichts.",
        ],
        Reason::SubjectNil => [
            "One of the accounts is left blank.",
            "Un des comptes n'est pas indiqué.",
            "Eines der Konten ist nicht angegeben.",
        ],
        Reason::KindsMissing => [
            "The request does not say which kinds of data it asks for.",
            "Les types de données demandés ne sont pas indiqués.",
            "Es ist nicht angegeben, welche Datenarten verlangt werden.",
        ],
        Reason::AskedTwice => [
            "The request asks twice for the same data of one account.",
            "Les mêmes données d'un compte sont demandées deux fois.",
            "Dieselben Daten eines Kontos werden zweimal verlangt.",
        ],
        Reason::WindowReversed => [
            "A period ends before it begins.",
            "Une période se termine avant d'avoir commencé.",
            "Ein Zeitraum endet, bevor er beginnt.",
        ],
        Reason::WindowInFuture => [
            "The period extends into the future.",
            "La période s'étend dans le futur.",
            "Der Zeitraum reicht in die Zukunft.",
        ],
        Reason::SeveralKindsOfIdentifier => [
            "A search for a number or an address must name exactly one kind of data.",
            "Un numéro ou une adresse ne peut être recherché que sous une seule catégorie de données.",
            "Eine Nummer oder Adresse kann nur unter einer Datenart gesucht werden.",
        ],
        Reason::WindowTooLong => [
            "The period is longer than the policy allows.",
            "La période est plus longue que les règles ne le permettent.",
            "Der Zeitraum ist länger, als die Regeln erlauben.",
        ],
        Reason::IdentificationOverHistory => [
            "The stated purpose is to identify a person, but the period is long enough to reveal a history of their activity.",
            "La demande vise à identifier quelqu'un, mais la période est si longue qu'elle donne un historique.",
            "Es soll nur jemand identifiziert werden, aber der Zeitraum ist so lang, dass er einen Verlauf ergibt.",
        ],
        Reason::AddressNotPublic => [
            "One of the IP addresses is not a public address.",
            "Une des adresses IP n'est pas publique.",
            "Eine der IP-Adressen ist nicht öffentlich.",
        ],
        Reason::InstantMissing => [
            "No exact time is given for an IP address.",
            "L'heure exacte manque pour une adresse IP.",
            "Zu einer IP-Adresse fehlt die genaue Uhrzeit.",
        ],
        Reason::InstantInFuture => [
            "The time given for an IP address is in the future.",
            "L'heure indiquée pour une adresse IP est dans le futur.",
            "Die Uhrzeit zu einer IP-Adresse liegt in der Zukunft.",
        ],
        Reason::PortZero => [
            "The port number given for an IP address is zero, which is not valid.",
            "Le port indiqué pour une adresse IP est zéro.",
            "Als Port einer IP-Adresse ist null angegeben.",
        ],
        Reason::PortMissing => [
            "Several people share one of the IP addresses, and no port number is given to tell them apart.",
            "Plusieurs personnes partagent une des adresses IP, et son port manque.",
            "Eine der IP-Adressen teilen sich mehrere Personen, und ihr Port fehlt.",
        ],
        Reason::PortMayBeMissing => [
            "No port number is given for an IP address, and it is not known whether several people share the address.",
            "Le port d'une adresse IP manque, et personne ne sait si elle est partagée.",
            "Der Port einer IP-Adresse fehlt, und niemand weiß, ob mehrere Personen sie teilen.",
        ],
        Reason::SubjectsMissing => [
            "The request names no account.",
            "La demande ne désigne aucun compte.",
            "Das Ersuchen nennt kein Konto.",
        ],
        Reason::TooManySubjects => [
            "The request covers more accounts than the policy allows.",
            "La demande vise plus de comptes que les règles ne le permettent.",
            "Das Ersuchen betrifft mehr Konten, als die Regeln erlauben.",
        ],
        Reason::CapOutOfRange => [
            "The maximum number of records is zero, or higher than the policy allows.",
            "Le nombre maximal de données est zéro, ou dépasse celui des règles.",
            "Die Höchstzahl der Datensätze ist null oder höher, als die Regeln erlauben.",
        ],
        Reason::MoreThanCap => [
            "More records were found than the request allows.",
            "Il y a plus de données que la demande n'en autorise.",
            "Es wurden mehr Datensätze gefunden, als das Ersuchen zulässt.",
        ],
        Reason::SearchNotAllowed => [
            "The policy does not allow searching for a person by this kind of number or address.",
            "Les règles ne permettent pas de rechercher une personne par un tel numéro ou une telle adresse.",
            "Die Regeln erlauben es nicht, jemanden über eine solche Nummer oder Adresse zu suchen.",
        ],
        Reason::NumberForAccount => [
            "A phone number is given where an account must be named.",
            "Un numéro de téléphone n'est pas un identifiant de compte.",
            "Eine Telefonnummer ist keine Kontokennung.",
        ],
        Reason::AddressForAccount => [
            "An IP address is given where an account must be named.",
            "Une adresse IP n'est pas un identifiant de compte.",
            "Eine IP-Adresse ist keine Kontokennung.",
        ],
        Reason::SeveralPeople => [
            "A number or an address matches more people than the policy allows.",
            "Un numéro ou une adresse désigne plus de personnes que les règles ne le permettent.",
            "Eine Nummer oder Adresse steht für mehr Personen, als die Regeln erlauben.",
        ],
        Reason::KindNotAllowed => [
            "The policy does not allow one of the kinds of data requested.",
            "Les règles n'autorisent pas l'un des types de données demandés.",
            "Die Regeln lassen eine der verlangten Datenarten nicht zu.",
        ],
        Reason::KindNotOfInstrument => [
            "This kind of order does not cover one of the kinds of data requested.",
            "Ce type d'injonction ne permet pas de demander l'un des types de données visés.",
            "Diese Art von Anordnung lässt eine der verlangten Datenarten nicht zu.",
        ],
        Reason::PurposeNotOfInstrument => [
            "This kind of order cannot be used for this purpose.",
            "Ce type d'injonction n'est pas prévu pour cet usage.",
            "Für diesen Zweck ist diese Art von Anordnung nicht vorgesehen.",
        ],
        Reason::PolicyOfOtherState => [
            "The policy belongs to a state that neither issued the order nor keeps the records.",
            "Ces règles sont celles d'un État qui n'est pas concerné.",
            "Diese Regeln sind die eines unbeteiligten Staates.",
        ],
        Reason::ForumNeverAnswered => [
            "We never answer orders from this state.",
            "Nous ne répondons jamais aux injonctions de cet État.",
            "Anordnungen dieses Staates werden nie beantwortet.",
        ],
        Reason::ForumDoesNotReach => [
            "The issuing state may not ask directly for records that are kept here.",
            "Cet État ne peut pas demander directement des données conservées ici.",
            "Dieser Staat darf hier gespeicherte Daten nicht unmittelbar verlangen.",
        ],
        Reason::InstrumentNeedsAssistance => [
            "This kind of order must go through mutual legal assistance.",
            "Ce type d'injonction passe par l'entraide judiciaire.",
            "Diese Art von Anordnung läuft über die Rechtshilfe.",
        ],
        Reason::InstrumentDoesNotReach => [
            "This kind of order cannot be used to ask directly for records that are kept here.",
            "Ce type d'injonction ne permet pas de demander directement des données conservées ici.",
            "Mit dieser Art von Anordnung können hier gespeicherte Daten nicht unmittelbar verlangt werden.",
        ],
        Reason::DecidedByStranger => [
            "A decision was signed with a key that belongs to none of the reviewers for that seat.",
            "Une décision est signée avec une clé qui n'appartient à aucun membre de ce siège.",
            "Eine Entscheidung ist mit einem Schlüssel unterschrieben, der niemandem auf diesem Platz gehört.",
        ],
        Reason::DecidedByEnterer => [
            "The person who entered the request has also decided on it.",
            "La personne qui a saisi la demande a aussi décidé.",
            "Wer das Ersuchen eingetragen hat, hat auch entschieden.",
        ],
        Reason::PersonDecidedTwice => [
            "One person has decided twice.",
            "Une personne a décidé deux fois.",
            "Eine Person hat zweimal entschieden.",
        ],
        Reason::SlotDecidedTwice => [
            "Two decisions were made for the same seat.",
            "Un siège a décidé deux fois.",
            "Für einen Platz wurde zweimal entschieden.",
        ],
        Reason::QuorumMissing => [
            "At least one committee does not have enough approvals.",
            "Il manque des approbations dans au moins un des comités.",
            "In mindestens einem der Ausschüsse fehlen Genehmigungen.",
        ],
        Reason::OtherPolicies => [
            "The request is based on a different version of the policies from ours.",
            "La demande se fonde sur une autre version des règles que la nôtre.",
            "Das Ersuchen beruht auf einer anderen Fassung der Regeln als unserer.",
        ],
        Reason::PolicyNotInForce => [
            "The policy is not yet in force.",
            "Les règles ne sont pas encore en vigueur.",
            "Die Regeln gelten noch nicht.",
        ],
        Reason::OtherLeaf => [
            "The log entry belongs to a different request, or is not confirmed yet.",
            "L'entrée du journal concerne une autre demande, ou n'est pas encore confirmée.",
            "Der Eintrag im Protokoll gehört zu einem anderen Ersuchen oder ist noch nicht bestätigt.",
        ],
        Reason::NotLogged => [
            "It has not been verified that the request is in the log.",
            "Il n'a pas été vérifié que la demande figure au journal.",
            "Es wurde nicht geprüft, ob das Ersuchen im Protokoll steht.",
        ],
        Reason::OtherRecipientKey => [
            "The recipient's key is not the one that we have on record.",
            "La clé n'est pas celle du destinataire que nous connaissons.",
            "Der Schlüssel ist nicht der des Empfängers, den wir kennen.",
        ],
        Reason::OtherRecipientCertificate => [
            "The recipient's certificate is not the one that we have on record.",
            "Le certificat n'est pas celui du destinataire que nous connaissons.",
            "Das Zertifikat ist nicht das des Empfängers, den wir kennen.",
        ],
        Reason::RecipientNotForAuthority => [
            "The recipient may not receive records for this authority.",
            "Le destinataire n'a pas le droit de recevoir des données pour cette autorité.",
            "Der Empfänger darf für diese Behörde nichts entgegennehmen.",
        ],
        Reason::RecipientNotForSearches => [
            "The recipient may not receive search results. To allow it, add “searches = true” to its entry in every member's trust file.",
            "Le destinataire n'a pas le droit de recevoir des recherches. Ajoutez « searches = true » à son entrée dans le fichier de confiance de chaque membre.",
            "Der Empfänger darf keine Suchen empfangen. Ergänzen Sie „searches = true“ bei seinem Eintrag in der Vertrauensdatei jedes Mitglieds.",
        ],
        Reason::OffenceTooMinor => [
            "The offence is not serious enough for this category of data.",
            "L'infraction n'est pas assez grave pour ces données.",
            "Für solche Daten ist die Straftat nicht schwer genug.",
        ],
        Reason::DualCriminalityNotLookedUp => [
            "Nobody has checked whether the conduct is also an offence here.",
            "Personne n'a vérifié si les faits sont aussi punissables ici.",
            "Niemand hat geprüft, ob die Tat auch hier strafbar ist.",
        ],
        Reason::NoOffenceHere => [
            "The conduct is not an offence where the records are kept, or where the provider is established.",
            "Les faits ne sont pas punissables là où les données sont conservées, ou là où le fournisseur est établi.",
            "Die Tat ist dort, wo die Daten liegen oder der Anbieter sitzt, nicht strafbar.",
        ],
        Reason::OffenceNeverAnswered => [
            "Nothing is disclosed for this kind of offence.",
            "Rien n'est communiqué pour une telle infraction.",
            "Wegen einer solchen Straftat wird nichts herausgegeben.",
        ],
        Reason::SpeechOffence => [
            "The offence concerns speech or is political.",
            "L'infraction porte sur des propos ou sur la politique.",
            "Bei der Straftat geht es um Äußerungen oder um Politik.",
        ],
        Reason::PanelDecidesCaseType => [
            "The rights panel decides cases of this kind.",
            "Le collège des droits fondamentaux décide de ce type d'affaires.",
            "Über solche Fälle entscheidet das Grundrechtsgremium.",
        ],
        Reason::PanelDecidesForum => [
            "The rights panel decides all cases from this state.",
            "Le collège des droits fondamentaux décide de toutes les affaires de cet État.",
            "Über alle Fälle dieses Staates entscheidet das Grundrechtsgremium.",
        ],
        Reason::NoTermsViolation => [
            "The conduct does not breach the terms of service.",
            "Les faits n'enfreignent pas les conditions d'utilisation.",
            "Die Tat verstößt nicht gegen die Nutzungsbedingungen.",
        ],
        Reason::SubjectConvicted => [
            "The person has already been convicted. Is the order meant to enforce the sentence?",
            "La personne est déjà condamnée. S'agit-il de l'exécution de la peine ?",
            "Die Person ist schon verurteilt. Geht es darum, die Strafe zu vollstrecken?",
        ],
        Reason::SubjectIsVictim => [
            "The person is the victim in an emergency.",
            "La personne est la victime d'une urgence.",
            "Die Person ist das Opfer eines Notfalls.",
        ],
        Reason::SubjectNotSuspect => [
            "The person is not a suspect.",
            "La personne n'est pas suspecte.",
            "Die Person ist nicht beschuldigt.",
        ],
        Reason::SubjectRoleMissing => [
            "The order does not say what role the person has in the case.",
            "L'injonction n'indique pas le rôle de la personne.",
            "Die Anordnung sagt nicht, welche Rolle die Person hat.",
        ],
        Reason::ConflictNotLookedUp => [
            "Nobody has checked whether another state's law forbids the disclosure.",
            "Personne n'a vérifié si le droit d'un autre État interdit la communication.",
            "Niemand hat geprüft, ob das Recht eines anderen Staates die Herausgabe verbietet.",
        ],
        Reason::ConflictOfLaw => [
            "Another state's law forbids the disclosure.",
            "Le droit d'un autre État interdit la communication.",
            "Das Recht eines anderen Staates verbietet die Herausgabe.",
        ],
        Reason::ConflictPossible => [
            "Another state's law may forbid the disclosure.",
            "Le droit d'un autre État interdit peut-être la communication.",
            "Vielleicht verbietet das Recht eines anderen Staates die Herausgabe.",
        ],
        Reason::ProtectionNotLookedUp => [
            "Nobody has checked whether the person is specially protected.",
            "Personne n'a vérifié si la personne bénéficie d'une protection particulière.",
            "Niemand hat geprüft, ob die Person besonders geschützt ist.",
        ],
        Reason::SubjectMayBeProtected => [
            "The person may be specially protected.",
            "La personne bénéficie peut-être d'une protection particulière.",
            "Die Person ist vielleicht besonders geschützt.",
        ],
        Reason::PolicyWithoutInstruments => [
            "The policy lists no kinds of orders, so this rule cannot be checked.",
            "Ces règles ne disent rien des types d'injonctions.",
            "Diese Regeln sagen nichts über die Arten von Anordnungen.",
        ],
        Reason::OrderUnknown => [
            "We have not been given the order.",
            "L'injonction ne nous a pas été transmise.",
            "Die Anordnung liegt uns nicht vor.",
        ],
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn every_reason_has_words_in_each_language() {
        let texts: BTreeSet<&str> = Reason::ALL
            .iter()
            .flat_map(|variant| Language::ALL.map(|language| reason(language, *variant)))
            .collect();
        assert_eq!(texts.len(), 3 * Reason::ALL.len(), "one is there twice");
    }

    #[test]
    fn every_reason_is_a_sentence() {
        for variant in Reason::ALL {
            for language in Language::ALL {
                let text = translate(language, variant.as_str()).text;
                let is_sentence =
                    text.starts_with(char::is_uppercase) && text.ends_with(['.', '?']);
                assert!(is_sentence, "{text}");
            }
        }
    }

    #[test]
    fn the_words_of_a_later_release_stay_in_english() {
        let known = translate(Language::German, Reason::OrderExpired.as_str());
        assert_eq!(
            (known.text.as_str(), known.language),
            ("Die Anordnung gilt nicht mehr.", "de")
        );
        let new = translate(Language::German, "order: written on a Sunday");
        assert_eq!(
            (new.text.as_str(), new.language),
            ("order: written on a Sunday", "en")
        );
    }
}
