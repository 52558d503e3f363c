//! The translated texts for an order's arrival: its original files, its deadline, and the form for
//! typing it in.

use super::Text;

pub(crate) const ORIGINAL: Text = ["The original", "L'original", "Das Original"];
pub(crate) const FILE: Text = ["File", "Fichier", "Datei"];
pub(crate) const WITHDRAWAL: Text = [
    "This message is a withdrawal",
    "Ce message est un retrait",
    "Diese Nachricht ist eine Rücknahme",
];
pub(crate) const WITHDRAWS_ORDER: Text = [
    "The authority withdraws an earlier order. Confirm with the authority which one it means. Then open that request and record the withdrawal there, or release the preservation.",
    "L'autorité retire une injonction antérieure. Vérifiez auprès d'elle de laquelle il s'agit. Ouvrez ensuite cette demande pour y consigner le retrait, ou levez la conservation.",
    "Die Behörde nimmt eine frühere Anordnung zurück. Klären Sie mit ihr, welche gemeint ist. Öffnen Sie dann dieses Ersuchen und vermerken Sie dort die Rücknahme, oder heben Sie die Sicherung auf.",
];
pub(crate) const WITHDRAWS_TASKS: Text = [
    "The authority withdraws parts of an earlier order. Ask the authority whether anything remains. If not, open that request and record the withdrawal there, or release the preservation.",
    "L'autorité retire des parties d'une injonction antérieure. Demandez-lui s'il en reste quelque chose. Sinon, ouvrez cette demande pour y consigner le retrait, ou levez la conservation.",
    "Die Behörde nimmt Teile einer früheren Anordnung zurück. Fragen Sie nach, ob etwas bestehen bleibt. Falls nicht, öffnen Sie dieses Ersuchen und vermerken Sie dort die Rücknahme, oder heben Sie die Sicherung auf.",
];
pub(crate) const FIND_WITHDRAWN: Text = [
    "Find the request",
    "Rechercher la demande",
    "Ersuchen suchen",
];
pub(crate) const SENDER: Text = ["From", "De", "Von"];
pub(crate) const SUBJECT: Text = ["Subject", "Objet", "Betreff"];
pub(crate) const SENT: Text = ["Sent", "Envoyé le", "Gesendet"];
pub(crate) const DOWNLOAD: Text = ["Download", "Télécharger", "Herunterladen"];
pub(crate) const NOT_SHOWN: Text = [
    "Browsers cannot show this kind of file. Download it to read it.",
    "Les navigateurs ne peuvent pas afficher ce type de fichier. Téléchargez-le pour le lire.",
    "Browser können diese Art von Datei nicht anzeigen. Laden Sie sie zum Lesen herunter.",
];
pub(crate) const SHORTENED: Text = [
    "Only the beginning is shown. Download the file to read all of it.",
    "Seul le début est affiché. Téléchargez le fichier pour le lire en entier.",
    "Nur der Anfang wird angezeigt. Laden Sie die Datei herunter, um alles zu lesen.",
];
pub(crate) const NOT_KEPT: Text = [
    "This file is missing, or is not the one that the order names. Do not approve an order that you cannot compare with its original.",
    "Ce fichier manque, ou n'est pas celui que désigne l'injonction. N'approuvez pas une injonction que vous ne pouvez pas comparer à son original.",
    "Diese Datei fehlt oder ist nicht die in der Anordnung genannte. Genehmigen Sie keine Anordnung, die Sie nicht mit dem Original vergleichen können.",
];
pub(crate) const ARRIVED: Text = ["Arrived", "Reçue le", "Eingegangen"];
pub(crate) const ARRIVED_AT: Text = [
    "When it arrived (UTC)",
    "Date de réception (UTC)",
    "Zeitpunkt des Eingangs (UTC)",
];
pub(crate) const ARRIVED_HINT: Text = [
    "The legal deadline runs from then. If you leave this empty, the time at which your mail server received the e-mail counts, or the present moment.",
    "Le délai légal court à partir de cette date. Si vous ne l'indiquez pas, c'est la réception du courriel par votre serveur qui compte, ou le moment présent.",
    "Ab dann läuft die gesetzliche Frist. Ohne Angabe gilt der Eingang der E-Mail auf Ihrem Server oder der jetzige Zeitpunkt.",
];
pub(crate) const DUE: Text = ["Answer due", "Réponse attendue le", "Antwort fällig"];
pub(crate) const TO_ENTER: Text = [
    "Enter the order",
    "Saisir l'injonction",
    "Anordnung eintragen",
];
pub(crate) const TO_PRESERVE: Text = [
    "Preserve the records",
    "Conserver les données",
    "Daten sichern",
];
pub(crate) const AIM: Text = [
    "What does the authority ask for?",
    "Que demande l'autorité ?",
    "Was verlangt die Behörde?",
];
pub(crate) const DISCLOSE: Text = [
    "To disclose records",
    "La communication de données",
    "Daten herauszugeben",
];
pub(crate) const PRESERVE: Text = [
    "To preserve records, without disclosing them",
    "La conservation de données, sans les communiquer",
    "Daten zu sichern, ohne sie herauszugeben",
];
pub(crate) const CHOOSE_AUTHORITY: Text = [
    "First choose the authority that sent it.",
    "Choisissez d'abord l'autorité qui l'a envoyée.",
    "Wählen Sie zuerst die Behörde, die sie geschickt hat.",
];
pub(crate) const AUTHORITY_HINT: Text = [
    "If the register does not have it, choose the last entry. You can then type the order already.",
    "Si elle ne figure pas au registre, choisissez la dernière entrée. Vous pouvez alors déjà saisir l'injonction.",
    "Fehlt sie im Register, wählen Sie den letzten Eintrag. Sie können die Anordnung dann schon abtippen.",
];
pub(crate) const OTHER_OFFICER: Text = [
    "Somebody who is not in the register",
    "Une personne qui ne figure pas au registre",
    "Eine Person, die nicht im Register steht",
];
pub(crate) const LEGAL_BASIS_HINT: Text = [
    "Type it as the order cites it. If the policy spells the same law differently, its spelling is added in brackets.",
    "Saisissez-la telle que l'injonction la cite. Si les règles désignent le même texte autrement, leur libellé est ajouté entre crochets.",
    "Geben Sie sie so ein, wie die Anordnung sie nennt. Nennen die Regeln dasselbe Gesetz anders, wird ihre Schreibweise in Klammern ergänzt.",
];
pub(crate) const OTHER_OFFENCE: Text = [
    "Another offence",
    "Une autre infraction",
    "Eine andere Straftat",
];
pub(crate) const OFFENCE_HINT: Text = [
    "The policy has special rules for the offences in this list.",
    "Les règles traitent à part les infractions de cette liste.",
    "Für die Straftaten in dieser Liste gelten besondere Regeln.",
];
pub(crate) const OPTIONAL: Text = [
    "Only if the order says so.",
    "Seulement si l'injonction l'indique.",
    "Nur wenn die Anordnung das angibt.",
];
pub(crate) const PERIOD: Text = ["Period", "Période", "Zeitraum"];
pub(crate) const CURRENT_NUMBER: Text = [
    "None: the order asks for the current phone number.",
    "Aucune : l'injonction demande le numéro de téléphone actuel.",
    "Keiner: Die Anordnung verlangt die aktuelle Telefonnummer.",
];
pub(crate) const PERIOD_HINT: Text = [
    "Leave this empty if the order asks only for the current phone number.",
    "Laissez ce champ vide si l'injonction ne demande que le numéro de téléphone actuel.",
    "Lassen Sie das leer, wenn nur die aktuelle Telefonnummer verlangt wird.",
];
pub(crate) const GAG: Text = [
    "Secret until (UTC)",
    "Confidentielle jusqu'au (UTC)",
    "Geheim bis (UTC)",
];
pub(crate) const CORRECT: Text = [
    "Correct what was typed",
    "Corriger la saisie",
    "Eingaben berichtigen",
];
pub(crate) const SEALED: Text = [
    "The original has the authority's seal, and nothing is missing.",
    "L'original porte le cachet de l'autorité, et rien ne manque.",
    "Das Original trägt das Siegel der Behörde, und nichts fehlt.",
];
pub(crate) const BY_CALL: Text = [
    "Nothing is missing. After you enter it, you sign that it says what the original says, and a colleague calls the authority back.",
    "Rien ne manque. Après la saisie, vous attestez par votre signature qu'elle est conforme à l'original, puis une autre personne rappelle l'autorité.",
    "Nichts fehlt. Nach dem Eintragen bestätigen Sie mit Ihrer Unterschrift, dass die Abschrift dem Original entspricht, und eine zweite Person ruft die Behörde zurück.",
];
pub(crate) const EMERGENCY: Text = [
    "An emergency needs its officer's signature. Call the authority now, at the contact in the register, and ask for the signed order.",
    "Une urgence exige la signature de son auteur. Appelez l'autorité maintenant, au contact inscrit au registre, et demandez l'injonction signée.",
    "Ein Notfall braucht die Unterschrift der zuständigen Person. Rufen Sie die Behörde jetzt unter dem Kontakt im Register an, und bitten Sie um die unterschriebene Anordnung.",
];
pub(crate) const PAPER_VALIDATION: Text = [
    "If the order has no officer's electronic signature, its validation may be on paper. Two people must each read it, and call the validating authority at the contact in the register, never at one from the paper.",
    "Si l'injonction ne porte pas la signature électronique de son auteur, sa validation peut être sur papier. Deux personnes doivent chacune la lire, puis appeler l'autorité de validation au contact inscrit au registre, jamais à celui du document.",
    "Trägt die Anordnung keine elektronische Unterschrift der zuständigen Person, genügt eine Bestätigung auf Papier. Zwei Personen müssen sie jeweils lesen und die bestätigende Behörde unter dem Kontakt im Register anrufen, nie unter einem aus dem Schreiben.",
];
pub(crate) const VALIDATOR: Text = [
    "The validating authority's id in the register",
    "L'identifiant de l'autorité de validation dans le registre",
    "Die Kennung der bestätigenden Behörde im Register",
];
pub(crate) const WOULD_FAIL: Text = [
    "This order would not pass as it is",
    "Cette injonction ne serait pas acceptée en l'état",
    "Diese Anordnung würde so nicht angenommen",
];
pub(crate) const WOULD_FAIL_HINT: Text = [
    "Check what was typed, or ask for less than the order does. If you enter it unchanged, the refusal is recorded, and you can write to the authority.",
    "Vérifiez la saisie, ou demandez moins que l'injonction. Si vous la saisissez telle quelle, le refus est enregistré et vous pouvez écrire à l'autorité.",
    "Prüfen Sie die Eingaben, oder verlangen Sie weniger als die Anordnung. Tragen Sie sie unverändert ein, wird die Ablehnung vermerkt, und Sie können der Behörde schreiben.",
];
pub(crate) const PRESERVATION_READY: Text = [
    "These records can be preserved",
    "Ces données peuvent être conservées",
    "Diese Daten können gesichert werden",
];
pub(crate) const PRESERVATION_HINT: Text = [
    "Nothing is disclosed. The records are kept from deletion once reviewers have agreed.",
    "Rien n'est communiqué. Les données sont protégées de l'effacement dès que les comités ont donné leur accord.",
    "Es wird nichts herausgegeben. Die Daten sind vor dem Löschen geschützt, sobald die Ausschüsse zugestimmt haben.",
];
pub(crate) const PRESERVED: Text = [
    "The preservation has been entered",
    "La conservation a été saisie",
    "Die Sicherung wurde eingetragen",
];
pub(crate) const NOT_PRESERVED: Text = [
    "The preservation has not been entered everywhere",
    "La conservation n'a pas été saisie partout",
    "Die Sicherung wurde nicht überall eingetragen",
];
pub(crate) const PRESERVED_BEFORE: Text = [
    "It was entered here before.",
    "Elle a déjà été saisie ici.",
    "Sie wurde hier schon eingetragen.",
];
pub(crate) const TO_AGREE: Text = [
    "Nothing is preserved until a reviewer agrees. The reviewers see the hold on their first page.",
    "Rien n'est conservé avant l'accord d'un membre d'un comité. Les membres voient la conservation sur leur page d'accueil.",
    "Gesichert wird erst, wenn ein Ausschussmitglied zustimmt. Die Mitglieder sehen die Sicherung auf ihrer Startseite.",
];
pub(crate) const NOTHING_TO_KEEP: Text = [
    "There are no records to preserve here.",
    "Il n'y a pas de données à conserver ici.",
    "Hier gibt es keine Daten zu sichern.",
];
pub(crate) const CLOSE: Text = [
    "Close without a request",
    "Classer sans demande",
    "Ohne Ersuchen schließen",
];
pub(crate) const CLOSE_HINT: Text = [
    "Do this if the files are not an order, or if you have answered in another way. To open the case again, drop the same files.",
    "Faites-le si ces fichiers ne sont pas une injonction, ou si vous avez répondu autrement. Pour rouvrir le dossier, déposez les mêmes fichiers.",
    "Tun Sie das, wenn die Dateien keine Anordnung sind oder Sie anders geantwortet haben. Um den Vorgang wieder zu öffnen, legen Sie dieselben Dateien ab.",
];
pub(crate) const READ_AS_NUMBER: Text = [
    "{typed} was read as the phone number {subject}. If it is an account id, type it in double quotes.",
    "{typed} a été lu comme le numéro de téléphone {subject}. S'il s'agit d'un identifiant de compte, saisissez-le entre guillemets droits.",
    "{typed} wurde als Telefonnummer {subject} gelesen. Falls es eine Kontokennung ist, setzen Sie sie in gerade Anführungszeichen.",
];
pub(crate) const READ_AS_ADDRESS: Text = [
    "{typed} was read as the IP address {subject}. Without a port, the search can find another user of that address.",
    "{typed} a été lu comme l'adresse IP {subject}. Sans port, la recherche peut trouver un autre utilisateur de cette adresse.",
    "{typed} wurde als IP-Adresse {subject} gelesen. Ohne Port kann die Suche einen anderen Nutzer dieser Adresse finden.",
];
pub(crate) const READ_WITH_PORT: Text = [
    "{typed} was read as the IP address {subject} with the port {port}. Users of other ports will not be named.",
    "{typed} a été lu comme l'adresse IP {subject} avec le port {port}. Les utilisateurs d'autres ports ne seront pas désignés.",
    "{typed} wurde als IP-Adresse {subject} mit dem Port {port} gelesen. Nutzer anderer Ports werden nicht genannt.",
];
pub(crate) const ACCOUNT_OR_ADDRESS: Text = [
    "Is {typed} an account id? Then type it in double quotes. If the order means {subject}, type only that address and its port, if it names one: {subject}, Port 12345.",
    "{typed} est-il un identifiant de compte ? Saisissez-le alors entre guillemets droits. Si l'injonction vise {subject}, saisissez seulement cette adresse et son port, si elle en indique un : {subject}, port 12345.",
    "Ist {typed} eine Kontokennung? Dann setzen Sie sie in gerade Anführungszeichen. Wenn die Anordnung {subject} meint, geben Sie nur diese Adresse und, falls genannt, ihren Port ein: {subject}, Port 12345.",
];
pub(crate) const READ_AS_ACCOUNT: Text = [
    "{typed} was read as the account id {subject}.",
    "{typed} a été lu comme l'identifiant de compte {subject}.",
    "{typed} wurde als Kontokennung {subject} gelesen.",
];
pub(crate) const ACCOUNT_OR_CANDIDATE: Text = [
    "Is {typed} an account id? Then type it in double quotes. If the order means {subject}, type that instead.",
    "{typed} est-il un identifiant de compte ? Saisissez-le alors entre guillemets droits. Si l'injonction vise {subject}, saisissez plutôt cela.",
    "Ist {typed} eine Kontokennung? Dann setzen Sie sie in gerade Anführungszeichen. Wenn die Anordnung {subject} meint, geben Sie stattdessen das ein.",
];
pub(crate) const ACCOUNT_OR_NUMBER: Text = [
    "Is {typed} an account id? Then type it in double quotes. If it is a phone number or an IP address, check its digits, and begin a number with + and its country code.",
    "{typed} est-il un identifiant de compte ? Saisissez-le alors entre guillemets droits. S'il s'agit d'un numéro de téléphone ou d'une adresse IP, vérifiez les chiffres, et faites précéder un numéro de + et de l'indicatif du pays.",
    "Ist {typed} eine Kontokennung? Dann setzen Sie sie in gerade Anführungszeichen. Falls es eine Telefonnummer oder IP-Adresse ist, prüfen Sie die Ziffern, und beginnen Sie eine Nummer mit + und der Ländervorwahl.",
];
pub(crate) const HAS_RECORDS: Text = [
    "{target} has records in {places}.",
    "Données trouvées pour {target} : {places}.",
    "Zu {target} gibt es Datensätze in {places}.",
];
pub(crate) const HAS_NO_RECORDS: Text = [
    "{target} has no such records. Compare its spelling with the original, including capital letters.",
    "Aucune donnée de ce type pour {target}. Comparez son orthographe à l'original, majuscules comprises.",
    "Zu {target} gibt es keine solchen Datensätze. Vergleichen Sie die Schreibweise mit dem Original, auch die Großschreibung.",
];
pub(crate) const MAY_HAVE_RECORDS: Text = [
    "{target} may have records in {places}, where it could not be checked.",
    "Il peut y avoir des données pour {target} là où la vérification a échoué : {places}.",
    "Zu {target} kann es Datensätze in {places} geben. Dort ließ sich das nicht prüfen.",
];
pub(crate) const NEEDS_SEARCH: Text = [
    "{target} needs a search.",
    "{target} nécessite une recherche.",
    "{target} erfordert eine Suche.",
];
pub(crate) const OVER_CAP: Text = [
    "At least {matched} records match, which is more than the limit in the form. If the order asks for all of them, raise the limit.",
    "Au moins {matched} enregistrements correspondent, soit plus que la limite du formulaire. Si l'injonction les demande tous, relevez la limite.",
    "Mindestens {matched} Datensätze passen, also mehr als die Höchstzahl im Formular. Verlangt die Anordnung sie alle, erhöhen Sie die Höchstzahl.",
];
pub(crate) const OVER_POLICY: Text = [
    "At least {matched} records match, and the policy allows {allowed} for one request. Go back to the order, and ask for fewer accounts or a shorter period.",
    "Au moins {matched} enregistrements correspondent, et les règles en permettent {allowed} par demande. Revenez à l'injonction, et demandez moins de comptes ou une période plus courte.",
    "Mindestens {matched} Datensätze passen, und die Regeln erlauben {allowed} je Ersuchen. Gehen Sie zurück zur Anordnung, und verlangen Sie weniger Konten oder einen kürzeren Zeitraum.",
];
pub(crate) const RAISE_CAP: Text = ["Raise the limit", "Relever la limite", "Höchstzahl erhöhen"];
pub(crate) const UNTIL_HINT: Text = [
    "The minute that you type is included. To include a whole day, type 23:59.",
    "La minute saisie est incluse. Pour inclure un jour entier, saisissez 23:59.",
    "Die eingegebene Minute zählt mit. Für einen ganzen Tag geben Sie 23:59 ein.",
];
pub(crate) const PERIOD_END_HINT: Text = [
    "The minute that you type is included, unless the period is whole hours, such as 18:00 to 19:00. To include a whole day, type 23:59.",
    "La minute saisie est incluse, sauf si la période compte des heures entières, comme de 18:00 à 19:00. Pour inclure un jour entier, saisissez 23:59.",
    "Die eingegebene Minute zählt mit, außer bei vollen Stunden wie von 18:00 bis 19:00. Für einen ganzen Tag geben Sie 23:59 ein.",
];
pub(crate) const ZONE: Text = [
    "Time zone of the order",
    "Fuseau horaire de l'injonction",
    "Zeitzone der Anordnung",
];
pub(crate) const ZONE_HINT: Text = [
    "It applies to all times in this form. Type a place such as Europe/Berlin, or CET, or +01:00. If it is empty, the times are in UTC.",
    "Il vaut pour toutes les heures de ce formulaire. Saisissez un lieu comme Europe/Paris, ou CET, ou +01:00. S'il est vide, les heures sont en UTC.",
    "Sie gilt für alle Zeiten in diesem Formular. Geben Sie einen Ort wie Europe/Berlin ein, oder MEZ, oder +01:00. Ohne Angabe gilt UTC.",
];
pub(crate) const TARGETS_HINT: Text = [
    "Type each account, phone number or IP address as the order has it, such as 203.0.113.70, Port 52002, 21:14:50 CET.",
    "Saisissez chaque compte, numéro de téléphone ou adresse IP comme dans l'injonction, par exemple 203.0.113.70, port 52002, 21:14:50 CET.",
    "Geben Sie jedes Konto, jede Telefonnummer und jede IP-Adresse wie in der Anordnung ein, etwa 203.0.113.70, Port 52002, 21:14:50 MEZ.",
];
pub(crate) const READ_WITH_TIME: Text = [
    "Its time was read as {time} (UTC).",
    "Son heure a été lue comme {time} (UTC).",
    "Die Zeit wurde als {time} (UTC) gelesen.",
];
pub(crate) const OUT_OF_SEASON: Text = [
    "On that day, clocks did not show this time zone. Ask the authority whether it means summer or winter time.",
    "Ce jour-là, ce fuseau horaire n'était pas en vigueur. Demandez à l'autorité si elle vise l'heure d'été ou d'hiver.",
    "An diesem Tag galt diese Zeitzone nicht. Fragen Sie die Behörde, ob sie Sommer- oder Winterzeit meint.",
];
pub(crate) const TIME_NEEDS_ZONE: Text = [
    "Which time zone does {typed} mean? Add it to the line, such as CET, CEST or UTC.",
    "Quel fuseau horaire vaut pour {typed}\u{a0}? Ajoutez-le à la ligne, par exemple CET, CEST ou UTC.",
    "Welche Zeitzone gilt für {typed}? Ergänzen Sie sie in der Zeile, etwa MEZ, MESZ oder UTC.",
];
pub(crate) const TIME_NEEDS_DAY: Text = [
    "Which day does {typed} mean? Add the date before the time, such as 31.12.2026.",
    "Quel jour vaut pour {typed}\u{a0}? Ajoutez la date avant l'heure, par exemple 31.12.2026.",
    "Welcher Tag gilt für {typed}? Ergänzen Sie das Datum vor der Uhrzeit, etwa 31.12.2026.",
];
pub(crate) const TIME_OUTSIDE_PERIOD: Text = [
    "The time in {typed} is outside the order's period. Check both, and their time zones.",
    "L'heure de {typed} est hors de la période de l'injonction. Vérifiez les deux, et leurs fuseaux horaires.",
    "Die Zeit in {typed} liegt außerhalb des Zeitraums der Anordnung. Prüfen Sie beide, auch die Zeitzonen.",
];
pub(crate) const SEARCH_TO_PRESERVE: Text = [
    "The records behind a number or an address can be preserved only after a search. Fill in the other fields of the order's form, enter the search, and preserve again once it has run.",
    "Les données liées à un numéro ou à une adresse ne peuvent être conservées qu'après une recherche. Remplissez les autres champs du formulaire, saisissez la recherche, puis conservez à nouveau une fois celle-ci effectuée.",
    "Die Daten zu einer Nummer oder Adresse lassen sich erst nach einer Suche sichern. Füllen Sie die übrigen Felder des Formulars aus, tragen Sie die Suche ein, und sichern Sie danach erneut.",
];
pub(crate) const NOT_SEARCHED_HERE: Text = [
    "The numbers and addresses have not been searched for here. Run that search, and preserve again. If it is refused or has no records to examine, tell the authority.",
    "Les numéros et adresses n'ont pas été recherchés ici. Effectuez cette recherche, puis conservez à nouveau. Si elle est refusée ou n'a aucune donnée à examiner, informez-en l'autorité.",
    "Nach den Nummern und Adressen wurde hier noch nicht gesucht. Führen Sie diese Suche aus, und sichern Sie danach erneut. Wird sie abgelehnt oder gibt es nichts zu durchsuchen, teilen Sie das der Behörde mit.",
];
pub(crate) const COMPARE: Text = [
    "Compare the targets with the original",
    "Comparer les cibles à l'original",
    "Die Kennungen mit dem Original vergleichen",
];
pub(crate) const COMPARE_HINT: Text = [
    "No records were found. Before a letter says so, a colleague of the clerk who entered the order compares each account, number and address, and the period, with the original. If something differs, enter the order again.",
    "Aucune donnée n'a été trouvée. Avant qu'une lettre le dise, un collègue de la personne qui a saisi l'injonction compare à l'original chaque compte, numéro et adresse, ainsi que la période. En cas d'écart, saisissez à nouveau l'injonction.",
    "Es wurden keine Datensätze gefunden. Bevor ein Schreiben das mitteilt, vergleicht eine zweite Person jedes Konto, jede Nummer, jede Adresse und den Zeitraum mit dem Original. Weicht etwas ab, tragen Sie die Anordnung neu ein.",
];
pub(crate) const SUBJECTS_WITH_RECORDS: Text = [
    "Of these, with records here (a UUID counts once for each letter case)",
    "Dont avec des données ici (un UUID compte une fois par casse)",
    "Davon mit Datensätzen hier (eine UUID zählt je Schreibweise einmal)",
];
pub(crate) const ASK_ABOUT_THREAT: Text = [
    "This is an emergency. Have the authority confirm the accounts and that a life is in danger, not only the file number.",
    "Il s'agit d'une urgence. Faites confirmer par l'autorité les comptes et le danger pour une vie, et pas seulement le numéro du dossier.",
    "Dies ist ein Notfall. Lassen Sie sich von der Behörde die Konten und die Lebensgefahr bestätigen, nicht nur das Aktenzeichen.",
];
