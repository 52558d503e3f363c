//! The translated texts for the pages about the register of authorities.

use crate::words::Text;

pub(crate) const AUTHORITIES: Text = ["Authorities", "Autorités", "Behörden"];
pub(crate) const AUTHORITY: Text = ["Authority", "Autorité", "Behörde"];
pub(crate) const INTRO: Text = [
    "One member of the rights panel proposes a new or changed authority, and another confirms it.",
    "Un membre du collège des droits fondamentaux propose l'ajout ou la modification d'une autorité, et un autre confirme.",
    "Ein Mitglied des Grundrechtsgremiums schlägt eine neue oder geänderte Behörde vor, und ein zweites bestätigt sie.",
];
pub(crate) const NONE: Text = [
    "This jurisdiction's register has no authorities.",
    "Le registre de cette juridiction ne contient aucune autorité.",
    "Im Register dieses Rechtsraums steht keine Behörde.",
];
pub(crate) const ADD: Text = [
    "Add an authority",
    "Ajouter une autorité",
    "Behörde hinzufügen",
];
pub(crate) const CHANGE: Text = [
    "Change this authority",
    "Modifier cette autorité",
    "Diese Behörde ändern",
];
pub(crate) const A_CHANGE: Text = [
    "Change to the register",
    "Modification du registre",
    "Änderung des Registers",
];
pub(crate) const CHANGES: Text = [
    "Changes that are not in effect yet",
    "Modifications pas encore en vigueur",
    "Noch nicht wirksame Änderungen",
];
pub(crate) const UNCONFIRMED: Text = [
    "Waiting for a second person",
    "En attente d'une deuxième personne",
    "Wartet auf eine zweite Person",
];
pub(crate) const CONFIRMED: Text = ["Confirmed", "Confirmée", "Bestätigt"];
pub(crate) const LAPSES: Text = [
    "Lapses unless confirmed by",
    "Caduque sans confirmation avant le",
    "Verfällt ohne Bestätigung am",
];
pub(crate) const TAKES_EFFECT: Text = ["Takes effect", "Entre en vigueur", "Wird wirksam"];
pub(crate) const SINCE: Text = ["In effect since", "En vigueur depuis", "Wirksam seit"];
pub(crate) const PROPOSED_BY: Text = ["Proposed by", "Proposée par", "Vorgeschlagen von"];
pub(crate) const CONFIRMED_BY: Text = ["Confirmed by", "Confirmée par", "Bestätigt von"];
pub(crate) const NAME: Text = ["Short name", "Nom court", "Kurzname"];
pub(crate) const NAME_HINT: Text = [
    "Lower-case letters, digits and hyphens, such as amtsgericht-berlin. It cannot be changed later.",
    "Minuscules, chiffres et traits d'union, par exemple tribunal-paris. Il ne pourra plus être modifié.",
    "Kleinbuchstaben, Ziffern und Bindestriche, zum Beispiel amtsgericht-berlin. Er lässt sich später nicht ändern.",
];
pub(crate) const NAME_ERROR: Text = [
    "Enter a short name with only lower-case letters, digits and hyphens",
    "Saisissez un nom court composé de minuscules, de chiffres et de traits d'union",
    "Geben Sie einen Kurznamen aus Kleinbuchstaben, Ziffern und Bindestrichen ein",
];
pub(crate) const NAME_TAKEN: Text = [
    "This short name is already in use",
    "Ce nom court est déjà utilisé",
    "Dieser Kurzname ist schon vergeben",
];
pub(crate) const FORUM: Text = ["Country", "Pays", "Staat"];
pub(crate) const FORUM_HINT: Text = [
    "Its two-letter code, such as DE.",
    "Son code à deux lettres, par exemple FR.",
    "Sein Code aus zwei Buchstaben, zum Beispiel DE.",
];
pub(crate) const FORUM_ERROR: Text = [
    "Enter a country's two-letter code",
    "Saisissez le code à deux lettres d'un pays",
    "Geben Sie den zweistelligen Code eines Staates ein",
];
pub(crate) const KIND: Text = ["Type of authority", "Type d'autorité", "Art der Behörde"];
pub(crate) const KIND_ERROR: Text = [
    "Choose the type of authority",
    "Choisissez le type d'autorité",
    "Wählen Sie die Art der Behörde",
];
pub(crate) const COMPETENCES: Text = [
    "Data that it may order",
    "Données qu'elle peut exiger",
    "Daten, die sie anfordern darf",
];
pub(crate) const SUBSCRIBER: Text = ["Subscriber data", "Données d'abonné", "Teilnehmerdaten"];
pub(crate) const IDENTIFICATION: Text = [
    "Data that identifies a user",
    "Données d'identification d'un utilisateur",
    "Daten zur Identifizierung eines Nutzers",
];
pub(crate) const TRAFFIC: Text = ["Traffic data", "Données de trafic", "Verkehrsdaten"];
pub(crate) const NOTHING: Text = ["None", "Aucune", "Keine"];
pub(crate) const STATUS: Text = ["Status", "Statut", "Status"];
pub(crate) const STATUS_ERROR: Text = [
    "Choose a status",
    "Choisissez un statut",
    "Wählen Sie einen Status",
];
pub(crate) const PENDING: Text = [
    "Not yet active",
    "Pas encore en activité",
    "Noch nicht aktiv",
];
pub(crate) const ACTIVE: Text = ["Active", "En activité", "Aktiv"];
pub(crate) const SUSPENDED: Text = ["Suspended", "Suspension", "Ausgesetzt"];
pub(crate) const REVOKED: Text = ["Revoked", "Révocation", "Widerrufen"];
pub(crate) const CONTACT: Text = [
    "Contact for call-backs",
    "Contact pour les rappels",
    "Kontakt für Rückrufe",
];
pub(crate) const CONTACT_HINT: Text = [
    "A phone number from an official directory or a meeting in person. Never take it from an order.",
    "Un numéro tiré d'un annuaire officiel ou obtenu en personne. Ne le prenez jamais dans une injonction.",
    "Eine Nummer aus einem amtlichen Verzeichnis oder einem persönlichen Treffen. Übernehmen Sie sie nie aus einer Anordnung.",
];
pub(crate) const CONTACT_ERROR: Text = [
    "Enter a contact of at most 250 characters",
    "Saisissez un contact de 250 caractères au plus",
    "Geben Sie einen Kontakt mit höchstens 250 Zeichen ein",
];
pub(crate) const KEYS: Text = ["Signing keys", "Clés de signature", "Signaturschlüssel"];
pub(crate) const SEALS: Text = [
    "Fingerprints of electronic seals",
    "Empreintes des cachets électroniques",
    "Fingerabdrücke elektronischer Siegel",
];
pub(crate) const HEX_HINT: Text = [
    "Optional. One on each line, with 64 characters from 0 to 9 and a to f.",
    "Facultatif. Une par ligne, de 64 caractères entre 0 et 9 et a et f.",
    "Optional. Einer pro Zeile, mit 64 Zeichen von 0 bis 9 und a bis f.",
];
pub(crate) const KEYS_ERROR: Text = [
    "Enter at most 16 keys of 64 characters each",
    "Saisissez au plus 16 clés de 64 caractères",
    "Geben Sie höchstens 16 Schlüssel mit je 64 Zeichen ein",
];
pub(crate) const SEALS_ERROR: Text = [
    "Enter at most 16 fingerprints of 64 characters each",
    "Saisissez au plus 16 empreintes de 64 caractères",
    "Geben Sie höchstens 16 Fingerabdrücke mit je 64 Zeichen ein",
];
pub(crate) const OFFICERS: Text = ["Officers", "Agents", "Bedienstete"];
pub(crate) const OFFICER_STATUS: Text = [
    "Status of an officer",
    "Statut d'un agent",
    "Status einer bediensteten Person",
];
pub(crate) const OFFICER_NAME: Text = [
    "New officer's short name",
    "Nom court du nouvel agent",
    "Kurzname der neuen bediensteten Person",
];
pub(crate) const OFFICER_HINT: Text = [
    "Optional. Add an officer only if they sign orders with their own key.",
    "Facultatif. N'ajoutez un agent que s'il signe les injonctions avec sa propre clé.",
    "Optional. Nur für Personen, die Anordnungen mit einem eigenen Schlüssel unterschreiben.",
];
pub(crate) const OFFICER_KEY: Text = [
    "New officer's key",
    "Clé du nouvel agent",
    "Schlüssel der neuen bediensteten Person",
];
pub(crate) const OFFICER_KEY_ERROR: Text = [
    "Enter the officer's key, which has 64 characters",
    "Saisissez la clé de l'agent, qui compte 64 caractères",
    "Geben Sie den Schlüssel mit 64 Zeichen ein",
];
pub(crate) const OFFICER_UNTIL: Text = [
    "Date on which that key expires",
    "Date d'expiration de cette clé",
    "Ablaufdatum dieses Schlüssels",
];
pub(crate) const OFFICER_UNTIL_ERROR: Text = [
    "Enter an expiry date in the future",
    "Saisissez une date d'expiration future",
    "Geben Sie ein Ablaufdatum in der Zukunft ein",
];
pub(crate) const CALL: Text = [
    "Notes of the call to the authority",
    "Notes de l'appel à l'autorité",
    "Notizen zum Anruf bei der Behörde",
];
pub(crate) const CALL_HINT: Text = [
    "Call the contact above yourself. Write down who answered and what they confirmed. You need no call to suspend or restrict an authority.",
    "Appelez vous-même le contact ci-dessus. Notez qui a répondu et ce qui a été confirmé. Aucun appel n'est requis pour suspendre ou restreindre une autorité.",
    "Rufen Sie den Kontakt oben selbst an. Notieren Sie, wer abgenommen und was die Person bestätigt hat. Zum Aussetzen oder Einschränken ist kein Anruf nötig.",
];
pub(crate) const CALL_ERROR: Text = [
    "Call the authority, and enter your notes in at most 250 characters",
    "Appelez l'autorité et saisissez vos notes en 250 caractères au plus",
    "Rufen Sie die Behörde an, und geben Sie Ihre Notizen mit höchstens 250 Zeichen ein",
];
pub(crate) const UNCHANGED: Text = [
    "Change at least one detail",
    "Modifiez au moins un élément",
    "Ändern Sie mindestens eine Angabe",
];
pub(crate) const PROPOSE: Text = [
    "Propose this entry",
    "Proposer cette inscription",
    "Diesen Eintrag vorschlagen",
];
pub(crate) const PROPOSE_EFFECT: Text = [
    "Check every detail. Nothing changes until another member of the rights panel confirms it.",
    "Vérifiez chaque élément. Rien ne change avant la confirmation d'un autre membre du collège des droits fondamentaux.",
    "Prüfen Sie jede Angabe. Nichts ändert sich, bevor ein anderes Mitglied des Grundrechtsgremiums bestätigt.",
];
pub(crate) const PROPOSED: Text = [
    "Your proposal is recorded",
    "Votre proposition est enregistrée",
    "Ihr Vorschlag ist gespeichert",
];
pub(crate) const PROPOSED_HINT: Text = [
    "It is now on the To do list of the panel's other members.",
    "Elle figure désormais dans les tâches des autres membres du collège.",
    "Er steht jetzt in den Aufgaben der anderen Mitglieder des Gremiums.",
];
pub(crate) const OWN_PROPOSAL: Text = [
    "You proposed this change, so another person must confirm it.",
    "Vous avez proposé cette modification : une autre personne doit la confirmer.",
    "Sie haben diese Änderung vorgeschlagen. Bestätigen muss sie eine andere Person.",
];
pub(crate) const CONFIRM: Text = [
    "Confirm this change",
    "Confirmer cette modification",
    "Diese Änderung bestätigen",
];
pub(crate) const TO_CONFIRM: Text = [
    "Confirm a change to the register",
    "Confirmer une modification du registre",
    "Eine Änderung des Registers bestätigen",
];
pub(crate) const CONFIRM_EFFECT: Text = [
    "Check the contact and the keys against a source of your own. Whoever controls them can send orders in this authority's name.",
    "Vérifiez le contact et les clés auprès d'une source indépendante. Quiconque les contrôle peut envoyer des injonctions au nom de cette autorité.",
    "Prüfen Sie Kontakt und Schlüssel anhand einer eigenen Quelle. Wer sie kontrolliert, kann im Namen dieser Behörde Anordnungen schicken.",
];
pub(crate) const IS_CONFIRMED: Text = [
    "The change is confirmed",
    "La modification est confirmée",
    "Die Änderung ist bestätigt",
];
pub(crate) const PROPOSED_ENTRY: Text = [
    "Proposed entry",
    "Inscription proposée",
    "Vorgeschlagener Eintrag",
];
pub(crate) const FILES: Text = [
    "What the approvers need",
    "Ce qu'il faut aux approbateurs",
    "Was die Genehmigungsstellen brauchen",
];
pub(crate) const FILES_HINT: Text = [
    "Once this entry is in effect, an approver refuses the authority's orders until its own register has exactly the same entry. This page can neither see nor change those registers, so that the provider alone cannot add an authority.",
    "Dès que cette inscription est en vigueur, un approbateur refuse les injonctions de l'autorité tant que son propre registre ne contient pas exactement la même inscription. Cette page ne peut ni voir ni modifier ces registres, afin que le fournisseur ne puisse pas ajouter seul une autorité.",
    "Sobald dieser Eintrag wirksam ist, lehnt eine Genehmigungsstelle Anordnungen der Behörde ab, bis ihr eigenes Register genau denselben Eintrag enthält. Diese Seite kann jene Register weder sehen noch ändern, damit der Anbieter allein keine Behörde hinzufügen kann.",
];
/// The steps that remain after a change, each with the people who take it.
pub(crate) const REMAINING: [[Text; 2]; 3] = [
    [
        ["You", "Vous", "Sie"],
        [
            "Download the entry, and send it to the administrators of both organisations that run approvers.",
            "Téléchargez l'inscription et envoyez-la aux administrateurs des deux organisations qui exploitent des approbateurs.",
            "Laden Sie den Eintrag herunter, und schicken Sie ihn an die Administratoren der beiden Organisationen, die Genehmigungsstellen betreiben.",
        ],
    ],
    [
        [
            "Each administrator",
            "Chaque administrateur",
            "Beide Administratoren",
        ],
        [
            "Check the entry with the authority, and put it into the register of the organisation's approvers and desks. The file says how.",
            "Vérifier l'inscription auprès de l'autorité et la reporter dans le registre des approbateurs et des bureaux de l'organisation. Le fichier explique comment.",
            "Den Eintrag bei der Behörde prüfen und in das Register der eigenen Genehmigungs- und Eingangsstellen übernehmen. Die Datei erklärt, wie.",
        ],
    ],
    [
        ["Two operators", "Deux opérateurs", "Zwei Betreiber"],
        [
            "If the jurisdiction's policy neither lists the authority nor admits its state and kind, change the policy. Both administrators must then install it.",
            "Si la politique de la juridiction ne mentionne pas l'autorité et n'admet pas son État et son type, modifier cette politique. Les deux administrateurs doivent ensuite l'installer.",
            "Die Richtlinie des Rechtsraums ändern, falls sie die Behörde weder nennt noch deren Staat und Art zulässt. Beide Administratoren müssen sie danach installieren.",
        ],
    ],
];
pub(crate) const DOWNLOAD: Text = [
    "Download the entry",
    "Télécharger l'inscription",
    "Eintrag herunterladen",
];
pub(crate) const REPLACED: Text = [
    "Current values that it replaces",
    "Valeurs actuelles qu'elle remplace",
    "Bisherige Werte, die er ersetzt",
];
pub(crate) const FROM: Text = [
    "List from this id on",
    "Lister à partir de cet identifiant",
    "Ab dieser Kennung auflisten",
];
pub(crate) const FROM_HINT: Text = [
    "Type an authority's id, or its first letters.",
    "Saisissez l'identifiant d'une autorité, ou ses premières lettres.",
    "Geben Sie die Kennung einer Behörde oder ihre ersten Buchstaben ein.",
];
pub(crate) const MORE: Text = ["More authorities", "Autres autorités", "Weitere Behörden"];
