//! The translated texts for the pages about holds.

use crate::words::Text;

pub(crate) const HOLDS: Text = ["Holds", "Conservations", "Sicherungen"];
pub(crate) const HOLD: Text = ["Hold", "Conservation", "Sicherung"];
pub(crate) const INTRO: Text = [
    "A hold protects records from deletion. It discloses nothing.",
    "Une conservation protège des données contre l'effacement. Elle ne divulgue rien.",
    "Eine Sicherung schützt Datensätze vor dem Löschen. Sie gibt nichts heraus.",
];
pub(crate) const NONE: Text = [
    "There are no matching holds.",
    "Aucune conservation ne correspond.",
    "Es gibt keine passenden Sicherungen.",
];
pub(crate) const MORE: Text = [
    "Only the newest holds are shown. Search to find older ones.",
    "Seules les conservations les plus récentes sont affichées. Lancez une recherche pour les autres.",
    "Nur die neuesten Sicherungen werden gezeigt. Ältere finden Sie mit der Suche.",
];
pub(crate) const SEARCH_LABEL: Text = [
    "Reference or authority",
    "Référence ou autorité",
    "Aktenzeichen oder Behörde",
];
pub(crate) const SEARCH: Text = ["Search", "Rechercher", "Suchen"];
pub(crate) const STATE: Text = ["State", "État", "Stand"];
pub(crate) const ASKED_BY: Text = ["Requested by", "Demandée par", "Beantragt von"];
pub(crate) const BASIS: Text = [
    "Legal basis and reference",
    "Base légale et référence",
    "Rechtsgrundlage und Aktenzeichen",
];
pub(crate) const ENDS: Text = ["Ends", "Prend fin", "Endet"];
pub(crate) const OFFICER: Text = [
    "Signed by the officer",
    "Signée par l'agent",
    "Unterschrieben von",
];
pub(crate) const UNSIGNED: Text = [
    "No officer has signed this request with a key. A clerk typed it in from the authority's letter.",
    "Aucun agent n'a signé cette demande avec une clé. Elle a été saisie d'après le courrier de l'autorité.",
    "Dieses Ersuchen trägt keine digitale Signatur. Es wurde aus dem Schreiben der Behörde abgetippt.",
];
pub(crate) const MODERATION: Text = [
    "Moderation case",
    "Dossier de modération",
    "Moderationsfall",
];
pub(crate) const ENTERED_BY: Text = ["Entered by", "Saisie par", "Eingetragen von"];
pub(crate) const RECEIVED: Text = ["Received", "Reçue", "Eingegangen"];
pub(crate) const ACCOUNT_COUNT: Text = [
    "Number of accounts",
    "Nombre de comptes",
    "Anzahl der Konten",
];
pub(crate) const EXTENSIONS: Text = [
    "Extensions used",
    "Prolongations utilisées",
    "Genutzte Verlängerungen",
];
pub(crate) const PERSONS: Text = [
    "Reviewers needed to start it",
    "Accords nécessaires pour la lancer",
    "Nötige Zustimmungen für den Beginn",
];
pub(crate) const DECISIONS: Text = [
    "Signed decisions",
    "Décisions signées",
    "Unterschriebene Entscheidungen",
];
pub(crate) const DECISION: Text = ["Decision", "Décision", "Entscheidung"];
pub(crate) const REVIEWER: Text = ["Reviewer", "Membre du comité", "Ausschussmitglied"];
pub(crate) const YOUR_DECISION: Text = ["Your decision", "Votre décision", "Ihre Entscheidung"];
pub(crate) const NO_DECISION: Text = [
    "There is nothing for you to sign now.",
    "Vous n'avez rien à signer pour le moment.",
    "Sie müssen zurzeit nichts unterschreiben.",
];
pub(crate) const AGREE: Text = [
    "Agree to the hold",
    "Accepter la conservation",
    "Der Sicherung zustimmen",
];
pub(crate) const REFUSE: Text = [
    "Refuse the hold",
    "Refuser la conservation",
    "Die Sicherung ablehnen",
];
pub(crate) const EXTEND: Text = [
    "Extend the hold",
    "Prolonger la conservation",
    "Die Sicherung verlängern",
];
pub(crate) const RELEASE: Text = [
    "Release the hold",
    "Lever la conservation",
    "Die Sicherung aufheben",
];
pub(crate) const AGREE_EFFECT: Text = [
    "Once enough reviewers have agreed, the records are protected from deletion until the time below. Nobody can read them because of this.",
    "Dès qu'assez de membres ont donné leur accord, les données sont protégées contre l'effacement jusqu'à la date ci-dessous. Personne ne peut les lire pour autant.",
    "Sobald genug Ausschussmitglieder zugestimmt haben, sind die Datensätze bis zum unten genannten Zeitpunkt vor dem Löschen geschützt. Lesen kann sie dadurch niemand.",
];
pub(crate) const REFUSE_EFFECT: Text = [
    "A refused hold never starts. The records are deleted when their retention ends.",
    "Une conservation refusée ne commence jamais. Les données sont effacées au terme de leur durée de conservation normale.",
    "Eine abgelehnte Sicherung beginnt nie. Die Datensätze werden nach Ablauf ihrer Speicherfrist gelöscht.",
];
pub(crate) const EXTEND_EFFECT: Text = [
    "Extend a hold only if the authority has asked for it. Once enough reviewers have signed, the hold lasts until the time below.",
    "Ne prolongez une conservation que si l'autorité l'a demandé. Dès qu'assez de membres ont signé, elle dure jusqu'à la date ci-dessous.",
    "Verlängern Sie eine Sicherung nur, wenn die Behörde darum gebeten hat. Sobald genug Ausschussmitglieder unterschrieben haben, gilt sie bis zum unten genannten Zeitpunkt.",
];
pub(crate) const RELEASE_EFFECT: Text = [
    "Once both committees have signed, records that only this hold has kept are deleted. This cannot be undone.",
    "Dès que les deux comités ont signé, les données que seule cette conservation retenait sont effacées. C'est irréversible.",
    "Sobald beide Ausschüsse unterschrieben haben, werden Datensätze gelöscht, die nur diese Sicherung bewahrt hat. Das lässt sich nicht rückgängig machen.",
];
pub(crate) const DECIDED: Text = [
    "Your decision is recorded",
    "Votre décision est enregistrée",
    "Ihre Entscheidung ist gespeichert",
];
pub(crate) const DECIDED_HINT: Text = [
    "The state below shows whether other reviewers still have to sign.",
    "L'état ci-dessous indique si d'autres membres doivent encore signer.",
    "Der Stand unten zeigt, ob noch weitere Ausschussmitglieder unterschreiben müssen.",
];
pub(crate) const TO_DECIDE: Text = [
    "Decide on a hold",
    "Statuer sur une conservation",
    "Über eine Sicherung entscheiden",
];
pub(crate) const TO_JOIN: Text = [
    "Another reviewer has signed to extend or release a hold",
    "Un autre membre a signé pour prolonger ou lever une conservation",
    "Ein anderes Mitglied will eine Sicherung verlängern oder aufheben",
];
pub(crate) const UNAGREED: Text = [
    "Remind the reviewers: nothing is preserved until they agree",
    "Relancer les comités : rien n'est conservé avant leur accord",
    "Die Ausschüsse erinnern: Ohne Zustimmung ist nichts gesichert",
];
pub(crate) const ENDING: Text = [
    "A hold ends soon",
    "Une conservation prend bientôt fin",
    "Eine Sicherung endet bald",
];
pub(crate) const ENDING_HINT: Text = [
    "This hold ends soon. If the authority still needs the records, it must send a production order or ask for an extension. Reviewers sign an extension on their own page for this hold.",
    "Cette conservation prend bientôt fin. Si l'autorité a encore besoin des données, elle doit envoyer une injonction de production ou demander une prolongation. Les membres des comités signent la prolongation sur leur propre page.",
    "Diese Sicherung endet bald. Wenn die Behörde die Datensätze noch braucht, muss sie eine Herausgabeanordnung schicken oder um Verlängerung bitten. Ausschussmitglieder unterschreiben die Verlängerung auf ihrer eigenen Seite.",
];
pub(crate) const BY_REVIEWERS: Text = [
    "Only reviewers can extend or release a hold. Tell them if the authority asks for either.",
    "Seuls les membres des comités peuvent prolonger ou lever une conservation. Prévenez-les si l'autorité le demande.",
    "Nur Ausschussmitglieder können eine Sicherung verlängern oder aufheben. Sagen Sie ihnen Bescheid, wenn die Behörde darum bittet.",
];
pub(crate) const PRODUCTION: Text = [
    "Production order",
    "Injonction de production",
    "Herausgabeanordnung",
];
pub(crate) const PRODUCTION_FILES: Text = [
    "The production order, with everything that came with it",
    "L'injonction de production, avec toutes ses pièces",
    "Die Herausgabeanordnung mit allen Anlagen",
];
pub(crate) const PRODUCTION_HINT: Text = [
    "When you enter the order, it is linked to this hold.",
    "Une fois saisie, l'injonction est liée à cette conservation.",
    "Beim Eintragen wird die Anordnung mit dieser Sicherung verknüpft.",
];
pub(crate) const SEE_REQUEST: Text = [
    "See the linked request",
    "Voir la demande liée",
    "Zum verknüpften Ersuchen",
];
pub(crate) const SEE_HOLD: Text = ["See the hold", "Voir la conservation", "Zur Sicherung"];
pub(crate) const SEE_HOLDS: Text = [
    "See all holds",
    "Voir toutes les conservations",
    "Zu allen Sicherungen",
];
pub(crate) const ENTERED_ORDER: Text = [
    "Or link a request that is already entered",
    "Ou lier une demande déjà saisie",
    "Oder ein schon eingetragenes Ersuchen verknüpfen",
];
pub(crate) const ENTERED_ORDER_HINT: Text = [
    "These requests are about the same accounts.",
    "Ces demandes portent sur les mêmes comptes.",
    "Diese Ersuchen betreffen dieselben Konten.",
];
pub(crate) const CHOOSE_REQUEST: Text = [
    "Choose a request",
    "Choisissez une demande",
    "Wählen Sie ein Ersuchen",
];
pub(crate) const LINK: Text = ["Link the request", "Lier la demande", "Ersuchen verknüpfen"];
pub(crate) const LINKED: Text = [
    "The request is linked to the hold",
    "La demande est liée à la conservation",
    "Das Ersuchen ist mit der Sicherung verknüpft",
];
pub(crate) const NOT_LINKED: Text = [
    "The request could not be linked to the hold. Check that both name the same accounts, and link it on the hold's page.",
    "La demande n'a pas pu être liée à la conservation. Vérifiez qu'elles visent les mêmes comptes, puis liez-la depuis la page de la conservation.",
    "Das Ersuchen konnte nicht mit der Sicherung verknüpft werden. Prüfen Sie, ob beide dieselben Konten nennen, und verknüpfen Sie es auf der Seite der Sicherung.",
];
pub(crate) const CANCEL: Text = [
    "Cancel the hold",
    "Annuler la conservation",
    "Sicherung stornieren",
];
pub(crate) const CANCEL_HINT: Text = [
    "Cancel a hold that was entered by mistake, or that the authority has withdrawn.",
    "Annulez une conservation saisie par erreur ou retirée par l'autorité.",
    "Stornieren Sie eine Sicherung, die versehentlich eingetragen oder von der Behörde zurückgenommen wurde.",
];
pub(crate) const CANCELLED: Text = [
    "The hold is cancelled",
    "La conservation est annulée",
    "Die Sicherung ist storniert",
];
pub(crate) const FOR_AUTHORITY: Text = [
    "Enter an authority's request",
    "Saisir la demande d'une autorité",
    "Ersuchen einer Behörde eintragen",
];
pub(crate) const FOR_MODERATION: Text = [
    "Preserve records for a moderation case",
    "Conserver des données pour un dossier de modération",
    "Datensätze für einen Moderationsfall sichern",
];
pub(crate) const ACCOUNTS: Text = ["Account IDs", "Identifiants des comptes", "Konto-IDs"];
pub(crate) const ACCOUNTS_HINT: Text = [
    "One on each line. Do not enter phone numbers or IP addresses.",
    "Un par ligne. Ne saisissez ni numéro de téléphone ni adresse IP.",
    "Eine pro Zeile. Keine Telefonnummern oder IP-Adressen.",
];
pub(crate) const ACCOUNTS_ERROR: Text = [
    "Enter from 1 to 256 account IDs",
    "Saisissez de 1 à 256 identifiants de compte",
    "Geben Sie 1 bis 256 Konto-IDs ein",
];
pub(crate) const CASE_HINT: Text = [
    "The reference of your own case. Do not include personal data.",
    "La référence de votre propre dossier, sans données personnelles.",
    "Das Aktenzeichen Ihres eigenen Falls, ohne personenbezogene Daten.",
];
pub(crate) const CASE_ERROR: Text = [
    "Enter the reference of the moderation case",
    "Saisissez la référence du dossier de modération",
    "Geben Sie das Aktenzeichen des Moderationsfalls ein",
];
pub(crate) const OWN_BASIS: Text = ["Basis", "Fondement", "Grundlage"];
pub(crate) const OWN_BASIS_HINT: Text = [
    "For example, terms of service, section 4.",
    "Par exemple : conditions d'utilisation, article 4.",
    "Zum Beispiel: Nutzungsbedingungen, Abschnitt 4.",
];
pub(crate) const BASIS_ERROR: Text = [
    "Enter the basis of the hold",
    "Saisissez le fondement de la conservation",
    "Geben Sie die Grundlage der Sicherung ein",
];
pub(crate) const WAITING: Text = [
    "Waiting for reviewers",
    "En attente des comités",
    "Wartet auf die Ausschüsse",
];
pub(crate) const WAITING_MEANS: Text = [
    "Nothing is preserved until enough reviewers agree.",
    "Rien n'est conservé avant qu'assez de membres donnent leur accord.",
    "Gesichert wird erst, wenn genug Ausschussmitglieder zustimmen.",
];
pub(crate) const ACTIVE: Text = ["Active", "En vigueur", "Aktiv"];
pub(crate) const EXTENDED: Text = ["Extended", "Prolongée", "Verlängert"];
pub(crate) const ACTIVE_MEANS: Text = [
    "The records are protected from deletion.",
    "Les données sont protégées contre l'effacement.",
    "Die Datensätze sind vor dem Löschen geschützt.",
];
pub(crate) const WITH_ORDER: Text = [
    "Production order entered",
    "Injonction de production saisie",
    "Herausgabeanordnung eingetragen",
];
pub(crate) const RELEASED: Text = ["Released", "Levée", "Aufgehoben"];
pub(crate) const REFUSED: Text = ["Refused", "Refusée", "Abgelehnt"];
pub(crate) const NO_RECORDS: Text = ["No records", "Aucune donnée", "Keine Datensätze"];
pub(crate) const WITHDRAWN: Text = ["Cancelled", "Annulée", "Storniert"];
pub(crate) const EXPIRED: Text = ["Expired", "Expirée", "Abgelaufen"];
pub(crate) const ENDED_MEANS: Text = [
    "This hold protects no records.",
    "Cette conservation ne protège aucune donnée.",
    "Diese Sicherung schützt keine Datensätze.",
];
pub(crate) const FOR_REVIEWERS: Text = ["Reviewers", "Membres des comités", "Ausschussmitglieder"];
