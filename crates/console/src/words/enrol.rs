//! The texts of the pages for enrolling passkeys.

use super::Text;

pub(crate) const TITLE: Text = [
    "Create your passkeys",
    "Créer vos clés d'accès",
    "Passkeys erstellen",
];
pub(crate) const BEGIN: Text = [
    "Enter the code from your invitation. You then create two passkeys: one to sign in, and one to sign your decisions.",
    "Saisissez le code de votre invitation. Vous créerez ensuite deux clés d'accès : l'une pour vous connecter, l'autre pour signer vos décisions.",
    "Geben Sie den Code aus Ihrer Einladung ein. Danach erstellen Sie zwei Passkeys: einen zum Anmelden und einen, der Ihre Entscheidungen unterschreibt.",
];
pub(crate) const UNKNOWN_CODE: Text = [
    "This code does not work. It can be used once, within 24 hours: ask for a new one.",
    "Ce code ne fonctionne pas. Il est utilisable une seule fois, dans les 24 heures : demandez-en un nouveau.",
    "Dieser Code ist nicht gültig. Er lässt sich nur einmal und nur 24 Stunden lang verwenden: Bitten Sie um einen neuen.",
];
pub(crate) const CODE: Text = ["Code", "Code d'invitation", "Einladungscode"];
pub(crate) const NEXT: Text = ["Continue", "Continuer", "Weiter"];
/// The instructions for creating and for testing the sign-in passkey.
pub(crate) const FIRST: [Text; 2] = [
    [
        "Step 1 of 4: create the passkey that signs you in. Save it on this computer.",
        "Étape 1 sur 4 : créez la clé d'accès avec laquelle vous vous connecterez. Enregistrez-la sur cet ordinateur.",
        "Schritt 1 von 4: Erstellen Sie den Passkey, mit dem Sie sich anmelden. Speichern Sie ihn auf diesem Computer.",
    ],
    [
        "Step 2 of 4: try the passkey that signs you in.",
        "Étape 2 sur 4 : essayez la clé d'accès avec laquelle vous vous connecterez.",
        "Schritt 2 von 4: Probieren Sie den Passkey aus, mit dem Sie sich anmelden.",
    ],
];
/// The instructions for creating and for testing the decision passkey.
pub(crate) const SECOND: [Text; 2] = [
    [
        "Step 3 of 4: create the passkey that signs your decisions. Have your security key ready.",
        "Étape 3 sur 4 : créez la clé d'accès qui signera vos décisions. Munissez-vous de votre clé de sécurité.",
        "Schritt 3 von 4: Erstellen Sie den Passkey, der Ihre Entscheidungen unterschreibt. Halten Sie Ihren Sicherheitsschlüssel bereit.",
    ],
    [
        "Step 4 of 4: try the passkey that signs your decisions.",
        "Étape 4 sur 4 : essayez la clé d'accès qui signera vos décisions.",
        "Schritt 4 von 4: Probieren Sie den Passkey aus, der Ihre Entscheidungen unterschreibt.",
    ],
];
/// The introduction for users who need only a sign-in passkey. `only` and `made_one` are their
/// instructions and their closing text.
pub(crate) const BEGIN_ONE: Text = [
    "Enter the code from your invitation. You then create the passkey that signs you in.",
    "Saisissez le code de votre invitation. Vous créerez ensuite la clé d'accès avec laquelle vous vous connecterez.",
    "Geben Sie den Code aus Ihrer Einladung ein. Danach erstellen Sie den Passkey, mit dem Sie sich anmelden.",
];
pub(crate) const ONLY: [Text; 2] = [
    [
        "Step 1 of 2: create your passkey. Save it on this computer.",
        "Étape 1 sur 2 : créez votre clé d'accès. Enregistrez-la sur cet ordinateur.",
        "Schritt 1 von 2: Erstellen Sie Ihren Passkey. Speichern Sie ihn auf diesem Computer.",
    ],
    [
        "Step 2 of 2: try your passkey.",
        "Étape 2 sur 2 : essayez votre clé d'accès.",
        "Schritt 2 von 2: Probieren Sie Ihren Passkey aus.",
    ],
];
pub(crate) const MADE_ONE: Text = [
    "Your passkey is ready. You can sign in now.",
    "Votre clé d'accès est créée. Vous pouvez vous connecter.",
    "Ihr Passkey ist erstellt. Sie können sich jetzt anmelden.",
];
pub(crate) const MAKE: Text = [
    "Create the passkey",
    "Créer la clé d'accès",
    "Passkey erstellen",
];
pub(crate) const TRY_IT: Text = ["Try it", "Essayer", "Ausprobieren"];
pub(crate) const MADE: Text = [
    "Your passkeys are ready. The second one counts as soon as the trust files name it.",
    "Vos clés d'accès sont créées. La seconde comptera dès que les fichiers de confiance la mentionneront.",
    "Ihre Passkeys sind erstellt. Der zweite zählt, sobald die Vertrauensdateien ihn nennen.",
];
pub(crate) const SEND: Text = [
    "Send this line to whoever keeps your organisation's trust file:",
    "Envoyez cette ligne à la personne qui tient le fichier de confiance de votre organisation :",
    "Senden Sie diese Zeile an die Person, die die Vertrauensdatei Ihrer Organisation führt:",
];
pub(crate) const COMPARE: Text = [
    "They run it and call you. Read these digits and letters to each other over the phone:",
    "Elle l'exécute et vous appelle. Comparez au téléphone ces chiffres et ces lettres :",
    "Sie führt die Zeile aus und ruft Sie an. Vergleichen Sie am Telefon diese Ziffern und Buchstaben:",
];
pub(crate) const WAIT: Text = [
    "If they are the same, your passkey is entered. You will be told when it counts.",
    "S'ils sont identiques, votre clé d'accès est inscrite. On vous dira à partir de quand elle compte.",
    "Stimmen sie überein, wird Ihr Passkey eingetragen. Sie erfahren, ab wann er zählt.",
];
pub(crate) const SIGN_IN: Text = ["Sign in", "Se connecter", "Anmelden"];
