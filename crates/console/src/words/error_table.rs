//! The translated explanations of the errors with which a desk, an approver or a vault refuses a
//! call.

use bailiwick_policy::ErrorCause;

use super::Text;
use super::office::accounts;

/// Returns the explanation of an error's specific cause.
pub(super) fn for_cause(cause: ErrorCause) -> Text {
    match cause {
        ErrorCause::AccountCount => [
            "Name 1 to 256 accounts.",
            "Indiquez de 1 à 256 comptes.",
            "Nennen Sie 1 bis 256 Konten.",
        ],
        ErrorCause::EndBeforeStart => [
            "The end is before the start.",
            "La fin précède le début.",
            "Das Ende liegt vor dem Beginn.",
        ],
        ErrorCause::UnregisteredKey => [
            "The register does not have the key with which this order was signed. Ask the authority whether it is genuine, and have the register updated if it is.",
            "Le registre ne contient pas la clé qui a signé cette injonction. Demandez à l'autorité si elle est authentique et, si oui, faites mettre le registre à jour.",
            "Das Register enthält den Schlüssel nicht, mit dem diese Anordnung unterschrieben wurde. Fragen Sie die Behörde, ob sie echt ist, und lassen Sie dann das Register ergänzen.",
        ],
        ErrorCause::Unsigned => [
            "This order needs its officer's signature. Ask the authority for the signed order.",
            "Cette injonction doit porter la signature de son auteur. Demandez l'injonction signée à l'autorité.",
            "Diese Anordnung braucht die Unterschrift der anordnenden Person. Fordern Sie die unterschriebene Anordnung bei der Behörde an.",
        ],
        ErrorCause::BeyondOrder => [
            "A request cannot ask for more than the order does.",
            "Une demande ne peut pas aller au-delà de l'injonction.",
            "Ein Ersuchen darf nicht mehr verlangen als die Anordnung.",
        ],
        ErrorCause::NoEnd => [
            "The period has no end. Ask the authority for one.",
            "La période n'a pas de fin. Demandez-en une à l'autorité.",
            "Der Zeitraum hat kein Ende. Bitten Sie die Behörde, eines zu nennen.",
        ],
        ErrorCause::SearchTooLong => [
            "The period is longer than the policy allows for a search by IP address. Enter a shorter one.",
            "La période dépasse ce que les règles permettent pour une recherche par adresse IP. Saisissez-en une plus courte.",
            "Der Zeitraum ist länger, als die Regeln für die Suche nach einer IP-Adresse erlauben. Geben Sie einen kürzeren ein.",
        ],
        ErrorCause::WildcardOrRange => [
            "Name each account by itself, without wildcards or ranges.",
            "Indiquez chaque compte séparément, sans caractère générique ni plage.",
            "Nennen Sie jedes Konto einzeln, ohne Platzhalter oder Bereiche.",
        ],
        ErrorCause::NotAnAccount => [
            "A phone number or an IP address is not an account. Name the account.",
            "Un numéro de téléphone ou une adresse IP n'est pas un compte. Indiquez le compte.",
            "Eine Telefonnummer oder IP-Adresse ist kein Konto. Nennen Sie das Konto.",
        ],
        ErrorCause::InvalidAccount => [
            "An account's name must have 1 to 128 bytes, without invisible characters.",
            "Le nom d'un compte doit avoir de 1 à 128 octets, sans caractère invisible.",
            "Der Name eines Kontos muss 1 bis 128 Bytes lang sein und darf keine unsichtbaren Zeichen enthalten.",
        ],
        ErrorCause::DuplicateSubject => [
            "An account is named twice.",
            "Un compte est indiqué deux fois.",
            "Ein Konto ist doppelt genannt.",
        ],
        ErrorCause::Missing => [
            "This detail is missing.",
            "Cette information manque.",
            "Diese Angabe fehlt.",
        ],
        ErrorCause::UnusableCertificate => [
            "The authority's certificate cannot be used, so nothing was opened. Ask for another one, and add its file.",
            "Le certificat de l'autorité est inutilisable, et rien n'a été ouvert. Demandez-en un autre et ajoutez son fichier.",
            "Das Zertifikat der Behörde ist nicht verwendbar, deshalb wurde nichts geöffnet. Bitten Sie um ein anderes, und fügen Sie dessen Datei hinzu.",
        ],
        ErrorCause::NoAccountColumn => accounts::NO_COLUMN,
    }
}

/// Returns the explanation of an error that has no specific cause. `field` is the whole path.
pub(super) fn for_code(code: &str, field: &str) -> Option<Text> {
    let last_part = field.rsplit('.').next().unwrap_or(field);
    Some(match (code, last_part) {
        ("mailed_before", _) => [
            "This e-mail has been sent before, and was not sent again. The case's page shows it.",
            "Ce courriel a déjà été envoyé, et n'a pas été renvoyé. La page du dossier l'indique.",
            "Diese E-Mail wurde schon gesendet und ging nicht noch einmal hinaus. Die Seite des Vorgangs zeigt sie.",
        ],
        ("other_address", _) => [
            "The authority's entry in the register has changed, so nothing was sent. Open the case again.",
            "L'inscription de l'autorité au registre a changé, et rien n'a été envoyé. Rouvrez le dossier.",
            "Der Eintrag der Behörde im Register hat sich geändert, daher wurde nichts gesendet. Öffnen Sie den Vorgang erneut.",
        ],
        ("secret", "notice") => [
            "The order is still secret, so nobody may tell the user. Nothing was changed.",
            "L'injonction est encore secrète, et personne ne peut informer l'utilisateur. Rien n'a été modifié.",
            "Die Anordnung ist noch geheim, daher darf niemand den Nutzer unterrichten. Es wurde nichts geändert.",
        ],
        ("not_due", "notice") => [
            "The case has changed, or its notice has been confirmed already. Open the page again.",
            "Le dossier a changé, ou son avis a déjà été confirmé. Rouvrez la page.",
            "Der Vorgang hat sich geändert, oder seine Mitteilung ist schon bestätigt. Öffnen Sie die Seite erneut.",
        ],
        ("vaults_not_told", _) => [
            "The desk has recorded the change of secrecy, but could not tell the vaults. It tries again every hour.",
            "Le bureau a enregistré la modification du secret, mais n'a pas pu la transmettre aux serveurs. Il réessaie toutes les heures.",
            "Die Änderung der Geheimhaltung ist vermerkt, hat die Server aber nicht erreicht. Sie wird stündlich erneut gesendet.",
        ],
        ("unread_reply", "notice") => [
            "An e-mail about this case has not been sorted, and may extend its secrecy. Read it first.",
            "Un courriel relatif à ce dossier n'a pas été trié, et pourrait prolonger le secret. Lisez-le d'abord.",
            "Eine E-Mail zu diesem Vorgang ist noch nicht einsortiert und könnte die Geheimhaltung verlängern. Lesen Sie sie zuerst.",
        ],
        ("inbox_full", _) => [
            "The desk's inbox is full. Enter or close some waiting cases, or ask the desk's operator for more room.",
            "La boîte de réception du bureau est pleine. Saisissez ou clôturez des dossiers en attente, ou demandez plus de place à l'exploitant.",
            "Der Eingang der Stelle ist voll. Tragen Sie wartende Vorgänge ein oder schließen Sie sie, oder bitten Sie den Betreiber um mehr Platz.",
        ],
        ("conflict", "from") => [
            "A colleague has taken this case or handed it over in the meantime. Open the case again to see who is in charge.",
            "Une autre personne a pris ou transmis ce dossier entre-temps. Rouvrez le dossier pour voir qui en est responsable.",
            "Jemand anderes hat diesen Vorgang inzwischen übernommen oder übergeben. Öffnen Sie ihn noch einmal, um zu sehen, wer zuständig ist.",
        ],
        ("conflict", "received_at") => [
            "The order has been entered, so its time of arrival can no longer be changed.",
            "L'injonction a été saisie : sa date de réception ne peut plus être modifiée.",
            "Die Anordnung ist eingetragen, daher lässt sich der Zeitpunkt ihres Eingangs nicht mehr ändern.",
        ],
        ("future", "received_at") => [
            "The time of arrival is in the future. Go back, and give it in UTC.",
            "La date de réception est dans le futur. Revenez en arrière et indiquez-la en UTC.",
            "Der Zeitpunkt des Eingangs liegt in der Zukunft. Gehen Sie zurück, und geben Sie ihn in UTC an.",
        ],
        ("length", "files") => [
            "Drop 1 to 64 files, with at most 32 MB in all.",
            "Déposez de 1 à 64 fichiers, de 32 Mo au plus en tout.",
            "Legen Sie 1 bis 64 Dateien mit zusammen höchstens 32 MB ab.",
        ],
        ("length", "q") => [
            "The search is too long. Use at most 32 words.",
            "La recherche est trop longue. Utilisez au plus 32 mots.",
            "Die Suche ist zu lang. Verwenden Sie höchstens 32 Wörter.",
        ],
        ("length", "reason") => [
            "Enter a reason of 1 to 1,024 bytes.",
            "Saisissez un motif de 1 à 1 024 octets.",
            "Geben Sie einen Grund von 1 bis 1.024 Bytes Länge ein.",
        ],
        ("length", _) if field == "enter.subjects" => [
            "Too many accounts were found for one request. Enter the order several times, each time for some of them.",
            "Trop de comptes ont été trouvés pour une seule demande. Saisissez l'injonction plusieurs fois, chaque fois pour une partie d'entre eux.",
            "Für ein Ersuchen wurden zu viele Konten gefunden. Tragen Sie die Anordnung mehrmals ein, jeweils für einen Teil davon.",
        ],
        ("length" | "incomplete", "kinds") => [
            "Choose at least one kind of record.",
            "Choisissez au moins un type de données.",
            "Wählen Sie mindestens eine Art von Datensätzen.",
        ],
        ("range", "days") => [
            "A preservation lasts 1 to 366 days.",
            "Une conservation dure de 1 à 366 jours.",
            "Eine Sicherung dauert 1 bis 366 Tage.",
        ],
        ("authenticity", "ticket" | "validation") => [
            "The signature does not match this order, so the file was changed or is forged. Call the authority at the contact in the register.",
            "La signature ne correspond pas à cette injonction : le fichier a été modifié ou falsifié. Appelez l'autorité au contact figurant au registre.",
            "Die Unterschrift passt nicht zu dieser Anordnung, die Datei wurde also verändert oder gefälscht. Rufen Sie die Behörde unter dem Kontakt im Register an.",
        ],
        ("overbroad", "subjects") => [
            "The order names too many accounts or numbers for one request. Enter it in parts.",
            "L'injonction désigne trop de comptes ou de numéros pour une seule demande. Saisissez-la en plusieurs fois.",
            "Die Anordnung nennt zu viele Konten oder Nummern für ein Ersuchen. Tragen Sie sie in Teilen ein.",
        ],
        ("insufficient_information", "subjects") => [
            "More people have used this number or address than the policy allows. Ask the authority whom it means.",
            "Plus de personnes ont utilisé ce numéro ou cette adresse que les règles ne le permettent. Demandez à l'autorité qui est visé.",
            "Mehr Personen haben diese Nummer oder Adresse genutzt, als die Regeln erlauben. Fragen Sie die Behörde, wer gemeint ist.",
        ],
        ("service_not_covered", "subjects") => [
            "The policy allows no search by this kind of number or address. Ask the authority for the account.",
            "Les règles ne permettent pas de recherche par ce type de numéro ou d'adresse. Demandez le compte à l'autorité.",
            "Die Regeln erlauben keine Suche nach einer solchen Nummer oder Adresse. Fragen Sie die Behörde nach dem Konto.",
        ],
        ("length" | "too_long" | "text", _) => [
            "The text is empty or too long.",
            "Le texte est vide ou trop long.",
            "Der Text ist leer oder zu lang.",
        ],
        ("request-over-cap" | "request-cap", _) => [
            "The maximum number of records is too small for the records found, or is not allowed. Change it, or ask for less.",
            "Le nombre maximal d'enregistrements est insuffisant pour les données trouvées, ou n'est pas permis. Modifiez-le ou demandez moins.",
            "Die Höchstzahl der Datensätze reicht für die gefundenen nicht aus oder ist nicht erlaubt. Ändern Sie sie, oder verlangen Sie weniger.",
        ],
        ("request-lapsed" | "request-lifetime", _) => [
            "The order has expired, or is valid for longer than a request can be.",
            "L'injonction a expiré, ou sa validité dépasse celle que peut avoir une demande.",
            "Die Anordnung ist abgelaufen oder gilt länger, als ein Ersuchen gelten kann.",
        ],
        ("request-recipient" | "request-not-recipient" | "not_for_searches", _) => [
            "This recipient may not receive the result of this request. Choose another one.",
            "Ce destinataire ne peut pas recevoir le résultat de cette demande. Choisissez-en un autre.",
            "Dieser Empfänger darf das Ergebnis dieses Ersuchens nicht erhalten. Wählen Sie einen anderen.",
        ],
        ("request-policy" | "request-no-policy", _) => [
            "The desk does not have the policy that is in force. Tell its operator.",
            "Le bureau n'a pas les règles en vigueur. Prévenez son exploitant.",
            "Die Stelle hat nicht die geltenden Regeln. Informieren Sie ihren Betreiber.",
        ],
        (
            "request-too-many-open"
            | "request-too-many-with-reference"
            | "request-answers"
            | "hold-too-many"
            | "case-too-many"
            | "change-too-many"
            | "lookups-spent"
            | "erasures-spent"
            | "over_budget",
            _,
        ) => [
            "A limit on the number of such actions has been reached. Finish some open cases, or try again tomorrow.",
            "Le nombre maximal de ces opérations est atteint. Terminez des dossiers ouverts, ou réessayez demain.",
            "Die Höchstzahl solcher Vorgänge ist erreicht. Erledigen Sie offene Vorgänge, oder versuchen Sie es morgen wieder.",
        ],
        (
            "request-state"
            | "request-generation"
            | "case-state"
            | "case-turn"
            | "case-selection"
            | "decision-not-in-review"
            | "decision-selection"
            | "decision-rosters"
            | "not-in-review"
            | "not-open"
            | "hold-phase"
            | "change-replaced",
            _,
        ) => [
            "The case has moved on, so this is no longer possible. Open its page again.",
            "Le dossier a évolué, et ce n'est plus possible. Rouvrez sa page.",
            "Der Vorgang ist inzwischen weiter, deshalb geht das nicht mehr. Öffnen Sie seine Seite erneut.",
        ],
        ("own_request" | "own-request" | "decision-own-request" | "case-own-request", _) => [
            "You entered this request, so somebody else must do this.",
            "Vous avez saisi cette demande : une autre personne doit s'en charger.",
            "Sie haben dieses Ersuchen eingetragen, also muss das jemand anderes tun.",
        ],
        ("decided" | "decision-slot-decided" | "case-seat-decided" | "change-confirmed", _) => [
            "This has already been decided.",
            "La décision a déjà été prise.",
            "Darüber wurde bereits entschieden.",
        ],
        (
            "decision-same-person"
            | "decision-panel-person"
            | "case-same-person"
            | "hold-same-person"
            | "change-same-person"
            | "change-two-persons",
            _,
        ) => [
            "You have already acted in this case, and this step needs a second person.",
            "Vous avez déjà agi dans ce dossier, et cette étape exige une deuxième personne.",
            "Sie haben in diesem Vorgang schon gehandelt, und dieser Schritt braucht eine zweite Person.",
        ],
        ("taken-back" | "decision-taken-back", _) => [
            "You have taken this decision back. To make it again, you need your key file.",
            "Vous avez retiré cette décision. Pour la prendre à nouveau, il vous faut votre fichier de clé.",
            "Sie haben diese Entscheidung zurückgenommen. Um sie erneut zu treffen, brauchen Sie Ihre Schlüsseldatei.",
        ],
        (
            "other_key"
            | "other_seat"
            | "no-key"
            | "key-too-new"
            | "decision-not-reviewer"
            | "hold-not-reviewer"
            | "case-person"
            | "statement-person"
            | "change-person"
            | "signer-unknown",
            _,
        ) => [
            "Your passkey is not accepted for this. Ask the person who keeps the trust file.",
            "Votre clé d'accès n'est pas admise pour cela. Adressez-vous à la personne qui tient le fichier de confiance.",
            "Ihr Passkey ist dafür nicht zugelassen. Wenden Sie sich an die Person, die die Vertrauensdatei führt.",
        ],
        (
            "decision-signature" | "case-signature" | "hold-signature" | "change-signature"
            | "change-time" | "signature-invalid" | "signature-expired" | "signature-used",
            _,
        ) => [
            "The signature is invalid or too old. Sign again.",
            "La signature est invalide ou trop ancienne. Signez à nouveau.",
            "Die Unterschrift ist ungültig oder zu alt. Unterschreiben Sie noch einmal.",
        ],
        ("authenticity", "signature" | "by") => [
            "The signature is not from the person that it names. Sign again with your own passkey.",
            "La signature n'est pas celle de la personne indiquée. Signez à nouveau avec votre propre clé d'accès.",
            "Die Unterschrift stammt nicht von der genannten Person. Unterschreiben Sie noch einmal mit Ihrem eigenen Passkey.",
        ],
        ("decision-no-order" | "case-no-order", _) => [
            "This request has no signed order. Enter the signed order first.",
            "Cette demande n'a pas d'injonction signée. Saisissez d'abord l'injonction signée.",
            "Zu diesem Ersuchen gibt es keine unterschriebene Anordnung. Tragen Sie diese zuerst ein.",
        ],
        ("case-validation" | "case-validator", _) => [
            "This validation is for another order, or is not from an authority that may validate it. On paper, it needs the contact in the register, and an order without an electronic signature.",
            "Cette validation concerne une autre injonction, ou n'émane pas d'une autorité habilitée. Sur papier, elle exige le contact inscrit au registre et une injonction sans signature électronique.",
            "Diese Bestätigung gehört zu einer anderen Anordnung oder stammt von keiner dazu befugten Behörde. Auf Papier erfordert sie den Kontakt im Register und eine Anordnung ohne elektronische Unterschrift.",
        ],
        ("case-not-notified", _) => [
            "Record first that the enforcing authority has been notified.",
            "Consignez d'abord que l'autorité chargée de l'exécution a été informée.",
            "Halten Sie zuerst fest, dass die Vollstreckungsbehörde unterrichtet wurde.",
        ],
        ("case-objection-late", _) => [
            "The enforcing authority's time to object has ended.",
            "Le délai d'opposition de l'autorité chargée de l'exécution est écoulé.",
            "Die Frist der Vollstreckungsbehörde für Einwände ist abgelaufen.",
        ],
        ("case-secret" | "case-unread", _) => [
            "The order may still be secret, so the user must not be told yet.",
            "L'injonction est peut-être encore secrète : la personne ne doit pas encore être informée.",
            "Die Anordnung ist möglicherweise noch geheim, deshalb darf die Person noch nicht unterrichtet werden.",
        ],
        ("hold-authority", _) => [
            "The authority is not in this jurisdiction's register, or may not ask for a preservation.",
            "L'autorité ne figure pas au registre de cette juridiction, ou ne peut pas demander de conservation.",
            "Die Behörde steht nicht im Register dieses Rechtsraums oder darf keine Sicherung verlangen.",
        ],
        ("hold-other-subjects", _) => [
            "The request is not about the accounts that this hold protects.",
            "La demande ne porte pas sur les comptes que protège cette conservation.",
            "Das Ersuchen betrifft nicht die Konten, die diese Sicherung schützt.",
        ],
        ("change-entry", _) => [
            "The register cannot take this entry. Check that no other authority or officer has one of its keys or seals.",
            "Le registre ne peut pas accepter cette inscription. Vérifiez qu'aucune autre autorité et aucun agent n'a l'une de ses clés ou l'un de ses cachets.",
            "Das Register kann diesen Eintrag nicht aufnehmen. Prüfen Sie, ob eine andere Behörde oder Person einen seiner Schlüssel oder eines seiner Siegel hat.",
        ],
        ("hold-no-terms", _) => [
            "This jurisdiction's policy allows no preservation.",
            "Les règles de cette juridiction ne permettent pas de conservation.",
            "Die Regeln dieses Rechtsraums erlauben keine Sicherung.",
        ],
        ("hold-period" | "hold-until" | "hold-extensions", _) => [
            "The policy does not allow a preservation for this long, or no further extension.",
            "Les règles ne permettent pas une conservation aussi longue, ou pas de nouvelle prolongation.",
            "Die Regeln erlauben keine so lange Sicherung oder keine weitere Verlängerung.",
        ],
        ("hold-replayed", "subjects") => [
            "The hold that was entered for this before has ended, or covers other accounts. For a moderation case, reword the basis or try again in an hour.",
            "La conservation déjà saisie a pris fin ou concerne d'autres comptes. Pour un dossier de modération, reformulez le fondement ou réessayez dans une heure.",
            "Die zuvor eingetragene Sicherung ist beendet oder betrifft andere Konten. Formulieren Sie bei einem Moderationsfall die Grundlage um, oder versuchen Sie es in einer Stunde erneut.",
        ],
        ("hold-replayed" | "change-proposed" | "change-unchanged", _) => [
            "This has already been entered.",
            "Cela a déjà été saisi.",
            "Das wurde bereits eingetragen.",
        ],
        ("change-expired", _) => [
            "The proposal has expired. Make it again.",
            "La proposition a expiré. Refaites-la.",
            "Der Vorschlag ist abgelaufen. Machen Sie ihn erneut.",
        ],
        ("change-callback", _) => [
            "Call the authority back before you confirm this change.",
            "Rappelez l'autorité avant de confirmer cette modification.",
            "Rufen Sie die Behörde zurück, bevor Sie diese Änderung bestätigen.",
        ],
        ("no_letter", _) => [
            "There is nothing to write to the authority about this request at the moment.",
            "Il n'y a rien à écrire à l'autorité au sujet de cette demande pour le moment.",
            "Zu diesem Ersuchen ist der Behörde derzeit nichts mitzuteilen.",
        ],
        ("no_form", _) => [
            "Annex III is only for European orders. Write a letter instead.",
            "L'annexe III ne vaut que pour les injonctions européennes. Rédigez plutôt une lettre.",
            "Anhang III gilt nur für europäische Anordnungen. Erstellen Sie stattdessen ein Schreiben.",
        ],
        ("frozen" | "stopped", _) => [
            "The request has been stopped, or the jurisdiction is frozen. Nothing can be released.",
            "La demande a été arrêtée, ou la juridiction est gelée. Rien ne peut être communiqué.",
            "Das Ersuchen wurde gestoppt, oder der Rechtsraum ist gesperrt. Es kann nichts herausgegeben werden.",
        ],
        ("not_opened", _) => [
            "This could not be opened. Try again in a minute, and tell the console's operator if it fails again.",
            "L'ouverture a échoué. Réessayez dans une minute, et prévenez l'exploitant de la console en cas de nouvel échec.",
            "Das ließ sich nicht öffnen. Versuchen Sie es in einer Minute noch einmal, und informieren Sie sonst den Betreiber der Konsole.",
        ],
        ("not_allowed" | "not_a_caller", _) => [
            "You do not have the role that this needs in this jurisdiction.",
            "Vous n'avez pas le rôle requis dans cette juridiction.",
            "Sie haben in diesem Rechtsraum nicht die dafür nötige Rolle.",
        ],
        ("not_served" | "not_enrolled" | "not_authorised" | "request-not-intake", _) => [
            "Your organisation's server is not set up for this jurisdiction or recipient. Tell its operator.",
            "Le serveur de votre organisation n'est pas configuré pour cette juridiction ou ce destinataire. Prévenez son exploitant.",
            "Der Server Ihrer Organisation ist für diesen Rechtsraum oder Empfänger nicht eingerichtet. Informieren Sie seinen Betreiber.",
        ],
        ("ambiguous", "subjects") => [
            "A subject written as account(ID) could mean two accounts. In an order, write account(account(ID)) if the whole text is the id. In a hold, give the id alone.",
            "Un identifiant écrit account(ID) peut désigner deux comptes. Dans une injonction, écrivez account(account(ID)) si tout le texte est l'identifiant. Pour une conservation, indiquez l'identifiant seul.",
            "Eine Angabe der Form account(ID) kann zwei Konten bezeichnen. Schreiben Sie in einer Anordnung account(account(ID)), wenn der ganze Text die Kennung ist. Geben Sie bei einer Sicherung nur die Kennung an.",
        ],
        ("other_jurisdiction", _) => [
            "This search result is from another jurisdiction.",
            "Ce résultat de recherche provient d'une autre juridiction.",
            "Dieses Suchergebnis stammt aus einem anderen Rechtsraum.",
        ],
        ("outcome_unknown", _) => [
            "The vaults did not confirm this. Open the case's page to see whether it was done.",
            "Les coffres ne l'ont pas confirmé. Ouvrez la page du dossier pour voir si cela a été fait.",
            "Die Tresore haben das nicht bestätigt. Sehen Sie auf der Seite des Vorgangs nach, ob es geschehen ist.",
        ],
        ("unavailable" | "unreachable" | "stopping", _) => [
            "The servers are not answering at the moment. Nothing was done. Try again in a minute.",
            "Les serveurs ne répondent pas pour le moment. Rien n'a été fait. Réessayez dans une minute.",
            "Die Server antworten derzeit nicht. Es ist nichts geschehen. Versuchen Sie es in einer Minute noch einmal.",
        ],
        ("disk" | "store" | "unreadable" | "not_sealed" | "other_request", _) => [
            "A server cannot read or write its data. Tell the console's operator.",
            "Un serveur ne peut pas lire ou écrire ses données. Prévenez l'exploitant de la console.",
            "Ein Server kann seine Daten nicht lesen oder schreiben. Informieren Sie den Betreiber der Konsole.",
        ],
        ("unconfirmed", _) => [
            "This server cannot confirm that its list of people is current, so nobody has access. Tell your organisation's administrator.",
            "Ce serveur ne peut pas confirmer que sa liste de personnes est à jour, donc personne n'a accès. Prévenez l'administrateur de votre organisation.",
            "Dieser Server kann nicht bestätigen, dass seine Personenliste aktuell ist, daher hat niemand Zugang. Informieren Sie den Administrator Ihrer Organisation.",
        ],
        ("version" | "upgrade_first", _) => [
            "This is not possible until every server has been updated.",
            "Ce n'est pas possible tant que tous les serveurs ne sont pas à jour.",
            "Das geht erst, wenn alle Server aktualisiert sind.",
        ],
        ("malformed" | "range" | "unknown", _) => [
            "A value is not valid. Go back, and check what you entered.",
            "Une valeur n'est pas valide. Revenez en arrière et vérifiez votre saisie.",
            "Ein Wert ist ungültig. Gehen Sie zurück, und prüfen Sie Ihre Eingabe.",
        ],
        _ => return None,
    })
}
