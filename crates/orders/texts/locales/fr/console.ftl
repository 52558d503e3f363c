### Les textes des pages de la console.
### Le fichier anglais explique où chaque texte apparaît, et quelles valeurs il contient.

## accounts: The texts for the page that names the account behind a phone number or an IP address.

accounts-link = Identifier le compte d'un numéro ou d'une adresse
accounts-title = Identifier le compte
accounts-intro = Une recherche ne trouve une personne que sous un pseudonyme. Pour indiquer son compte dans la réponse, ajoutez un export des comptes de votre service. La liste est comparée une fois et n'est pas conservée. Les données ne s'ouvrent qu'une fois : vous ne pourrez pas ajouter le compte ici plus tard.
accounts-list = Liste des comptes
accounts-list-hint = Un compte par ligne, ou un fichier CSV avec une colonne « compte » ou « account ». Jusqu'à 32 Mo, ou 128 Mo avant compression par gzip.
accounts-no-list = Choisissez une liste de comptes
accounts-unreadable = Choisissez un fichier texte ou CSV de comptes, enregistré en UTF-8, qui respecte la taille maximale. Ce fichier est illisible et rien n'a été ouvert.
accounts-no-column = Donnez le titre « compte » ou « account » à la colonne des comptes. Ce tableau n'a pas de telle colonne, et rien n'a donc été ouvert.
accounts-line = Première ligne en cause
accounts-missing = Choisissez une autre liste. Il manque un compte dans celle-ci, et rien n'a donc été ouvert. Une liste antérieure peut encore contenir un compte supprimé depuis.
accounts-certificate = Certificat de l'autorité
accounts-certificate-hint = Facultatif. Ajoutez-le si l'autorité a envoyé un certificat de chiffrement après l'injonction.
accounts-if-missing = Si un compte est introuvable
accounts-anyway = Ouvrir quand même les données. La réponse indiquera que le compte est inconnu.

## addresses: The facts about an order's IP addresses.

addresses-connections = Port et heure
addresses-matches = Résultat de la recherche
addresses-counts = { $address }. Comptes ayant utilisé l'adresse : { $all }. Dont avec d'autres ports : { $other }.

## arrival: The texts for an order's arrival: its original files, its deadline, and the form for
## typing it in.

arrival-original = L'original
arrival-file = Fichier
arrival-withdrawal = Ce message est un retrait
arrival-withdraws-order = L'autorité retire une injonction antérieure. Vérifiez auprès d'elle de laquelle il s'agit. Ouvrez ensuite cette demande pour y consigner le retrait, ou levez la conservation.
arrival-withdraws-tasks = L'autorité retire des parties d'une injonction antérieure. Demandez-lui s'il en reste quelque chose. Sinon, ouvrez cette demande pour y consigner le retrait, ou levez la conservation.
arrival-find-withdrawn = Rechercher la demande
arrival-sender = De
arrival-subject = Objet
arrival-sent = Envoyé le
arrival-download = Télécharger
arrival-below = Plus bas :
arrival-mail-text = Texte du courriel
arrival-not-shown = Les navigateurs ne peuvent pas afficher ce type de fichier. Téléchargez-le pour le lire.
arrival-shortened = Seul le début est affiché. Téléchargez le fichier pour le lire en entier.
arrival-not-kept = Ce fichier manque, ou n'est pas celui que désigne l'injonction. N'approuvez pas une injonction que vous ne pouvez pas comparer à son original.
arrival-superseded = Remplacé. Ce fichier appartient à une version précédente de l'injonction, et ses signatures n'authentifient rien.
arrival-arrived-at = Date de réception (UTC)
arrival-arrived-hint = Le délai légal court à partir de cette date. Si vous ne l'indiquez pas, c'est la réception du courriel par votre serveur qui compte, ou le moment présent.
arrival-to-enter = Saisir l'injonction
arrival-to-preserve = Conserver les données
arrival-aim = Communication ou conservation ?
arrival-disclose = Communiquer des données
arrival-preserve = Seulement les conserver
arrival-choose-authority = Choisissez d'abord l'autorité qui l'a envoyée.
arrival-authority-hint = Si elle ne figure pas au registre, choisissez la dernière entrée.
arrival-other-officer = Une personne qui ne figure pas au registre
arrival-legal-basis-hint = Telle que citée. Nos lettres la reprennent.
arrival-other-offence = Une autre infraction
arrival-offence-hint = Si une infraction du premier groupe correspond aux faits, choisissez-la, quel que soit le nom que l'injonction leur donne.
arrival-optional = Seulement si l'injonction l'indique.
arrival-period = Période
arrival-current-number = Aucune : l'injonction demande le numéro de téléphone actuel.
arrival-last-address = L'injonction ne demande que la dernière adresse IP jusqu'au { $issued }.
arrival-last-address-of-day = L'injonction ne demande que la dernière adresse IP. Elle ne porte qu'une date. Les adresses comptent donc jusqu'à sa première saisie, et au plus tard jusqu'au { $end }.
arrival-last-address-hint = Une injonction portant sur la dernière adresse n'a pas de période.
arrival-period-hint = Seulement si l'injonction l'indique. Le jour et le mois peuvent y être dans un autre ordre qu'ici.
arrival-gag = Confidentielle jusqu'au (UTC)
arrival-local-issued-at = Émise le
arrival-local-valid-from = Valable à partir du
arrival-local-valid-until = Valable jusqu'au
arrival-local-scope-from = Début de la période
arrival-local-scope-to = Fin de la période
arrival-local-gag = Confidentielle jusqu'au
arrival-correct = Corriger la saisie
arrival-sealed = L'original porte le cachet de l'autorité, et rien ne manque.
arrival-by-call = Rien ne manque. Après la saisie, vous attestez par votre signature qu'elle est conforme à l'original, puis une autre personne rappelle l'autorité.
arrival-emergency = Une urgence exige la signature de son auteur. Appelez l'autorité maintenant, au contact inscrit au registre, et demandez l'injonction signée.
arrival-paper-validation = Si l'injonction ne porte pas la signature électronique de son auteur, sa validation peut être sur papier. Deux personnes doivent chacune la lire, puis appeler l'autorité de validation au contact inscrit au registre, jamais à celui du document.
arrival-validator = L'identifiant de l'autorité de validation dans le registre
arrival-would-fail = Cette injonction ne serait pas acceptée en l'état
arrival-would-fail-hint = Vérifiez la saisie, ou demandez moins que l'injonction. Si vous la saisissez telle quelle, le refus est enregistré et vous pouvez écrire à l'autorité.
arrival-preservation-ready = Ces données peuvent être conservées
arrival-preservation-hint = Rien n'est communiqué. Les données sont aussitôt protégées de l'effacement, puis les comités se prononcent.
arrival-preserved = La conservation a été saisie
arrival-preserved-hint = La liste des conservations indique si un comité a donné son accord. Ne conservez à nouveau que si vous avez corrigé l'injonction ou effectué une recherche.
arrival-preservation-partial = Ces données ne peuvent pas toutes être conservées
arrival-not-preserved = La conservation n'a pas été saisie partout
arrival-preserved-before = Elle a déjà été saisie ici.
arrival-to-agree = Les données sont gardées tant que la conservation attend l'accord des comités. Les membres la voient sur leur page d'accueil.
arrival-nothing-to-keep = Il n'y a pas de données à conserver ici.
arrival-close = Classer sans demande
arrival-close-hint = Faites-le si ces fichiers ne sont pas une injonction, ou si vous avez répondu autrement. Pour rouvrir le dossier, déposez les mêmes fichiers.
arrival-read-as-number = { $typed } a été lu comme le numéro de téléphone { $subject }. S'il s'agit d'un identifiant de compte, saisissez-le entre guillemets droits.
arrival-read-as-address = { $typed } a été lu comme l'adresse IP { $subject }. Sans port, la recherche peut trouver un autre utilisateur de cette adresse.
arrival-read-with-port = { $typed } a été lu comme l'adresse IP { $subject } avec le port { $port }. Les utilisateurs d'autres ports ne seront pas désignés.
arrival-account-or-address = { $typed } est-il un identifiant de compte ? Saisissez-le alors entre guillemets droits. Si l'injonction vise { $subject }, gardez le port, la date, l'heure et le fuseau qu'elle indique, et saisissez-les sous cette forme, avec une ligne par heure indiquée : { $subject }, port 12345, 31.12.2026 21:14:50 CET.
arrival-read-as-account = { $typed } a été lu comme l'identifiant de compte { $subject }.
arrival-account-or-candidate = { $typed } est-il un identifiant de compte ? Saisissez-le alors entre guillemets droits. Si l'injonction vise { $subject }, saisissez plutôt cela. Mettez tout autre numéro sur sa propre ligne, et saisissez toute date ou heure comme période.
arrival-account-or-number = { $typed } est-il un identifiant de compte ? Saisissez-le alors entre guillemets droits. S'il s'agit d'un numéro de téléphone ou d'une adresse IP, vérifiez les chiffres, et faites précéder un numéro de + et de l'indicatif du pays.
arrival-odd-or-plain = { $typed } contient { $character }, ce qui peut provenir d'un copier-coller. Si l'original indique { $plain }, saisissez plutôt cela. Si l'identifiant de compte comporte vraiment ce caractère, mettez-le entre guillemets droits.
arrival-odd-spelling = { $typed } contient { $character }, ce qui peut provenir d'un copier-coller. Saisissez-le à nouveau d'après l'original. Si l'identifiant de compte comporte vraiment ce caractère, mettez-le entre guillemets droits.
arrival-odd-subject = { $subject } contient { $character }. Seule cette graphie exacte est recherchée. Si elle n'a pas de données, la lettre indique « Non recherché » et nomme le caractère.
arrival-has-records = Données trouvées pour { $target } : { $places }.
arrival-has-no-records = Aucune donnée de ce type pour { $target }. Comparez son orthographe à l'original, majuscules comprises.
arrival-lower-case-has-records = Il existe des données pour { $lower } ({ $places }), mais l'injonction désigne { $target }. Seule cette graphie est saisie. Si l'autorité vise l'autre compte, demandez-lui un rectificatif.
arrival-may-have-records = Il peut y avoir des données pour { $target } là où la vérification a échoué : { $places }.
arrival-look-again = Rechargez cette page pour réessayer. Sinon, la réponse reste partielle si ce ressort accepte l'injonction.
arrival-needs-search = { $target } nécessite une recherche.
arrival-over-cap = Au moins { $matched } enregistrements correspondent, soit plus que la limite du formulaire. Si l'injonction les demande tous, relevez la limite.
arrival-over-policy = Au moins { $matched } enregistrements correspondent, et les règles en permettent { $allowed } par demande. Revenez à l'injonction, et demandez moins de comptes ou une période plus courte.
arrival-raise-cap = Relever la limite
arrival-enter-periods = Saisir l'injonction en périodes consécutives
arrival-periods-hint = Chaque période devient une demande examinée séparément, et une seule lettre répond à toutes. Une période qui compte encore trop d'enregistrements est divisée en deux.
arrival-needs-periods = Au moins { $matched } enregistrements correspondent, et les règles en permettent { $allowed } par demande. Vous pouvez saisir l'injonction selon les périodes ci-dessous.
arrival-part-of-period = Du { $from } au { $to } exclu
arrival-until-hint = La minute saisie est incluse. Pour inclure un jour entier, saisissez 23:59.
arrival-period-end-hint = La minute est incluse, sauf pour des heures entières. Pour un jour entier, saisissez 23:59.
arrival-zone = Fuseau horaire de l'injonction
arrival-zone-hint = Pour toutes les heures, comme Europe/Paris, CET ou +01:00. Sinon, UTC.
arrival-targets-hint = Saisissez chaque compte, numéro de téléphone ou adresse IP comme dans l'injonction, par exemple 203.0.113.70, port 52002, 21:14:50 CET.
arrival-read-with-time = Son heure a été lue comme { $time } (UTC).
arrival-out-of-season = Ce jour-là, ce fuseau horaire n'était pas en vigueur. Demandez à l'autorité si elle vise l'heure d'été ou d'hiver.
arrival-time-needs-zone = Quel fuseau horaire vaut pour { $typed } ? Ajoutez-le à la ligne, par exemple CET, CEST ou UTC.
arrival-time-needs-day = Quel jour vaut pour { $typed } ? Ajoutez la date avant l'heure, par exemple 31.12.2026.
arrival-time-outside-period = L'heure de { $typed } est hors de la période de l'injonction. Vérifiez les deux, et leurs fuseaux horaires.
arrival-search-to-preserve = Les données liées à un numéro ou à une adresse ne peuvent être conservées qu'après une recherche. Remplissez les autres champs du formulaire, saisissez la recherche, puis conservez à nouveau une fois celle-ci effectuée.
arrival-not-searched-here = Les numéros et adresses n'ont pas été recherchés ici. Effectuez cette recherche, puis conservez à nouveau. Si elle est refusée ou n'a aucune donnée à examiner, informez-en l'autorité.
arrival-cannot-be-preserved = Les données de { $account } dans la juridiction { $jurisdiction } ne peuvent pas être conservées, car ses règles ne le permettent pas. Informez-en l'autorité.
arrival-allows-no-holds = Aucune donnée n'est conservée dans la juridiction { $jurisdiction }, car ses règles ne le permettent pas.
arrival-compare = Comparer les cibles à l'original
arrival-compare-hint = Aucune donnée n'a été trouvée. Avant qu'une lettre le dise, un collègue de la personne qui a saisi l'injonction compare à l'original chaque compte, numéro et adresse, ainsi que la période. En cas d'écart, saisissez à nouveau l'injonction.
arrival-subjects-with-records = Dont avec des données ici (un UUID compte une fois par casse)
arrival-ask-about-threat = Il s'agit d'une urgence. Faites confirmer par l'autorité les comptes et le danger pour une vie, et pas seulement le numéro du dossier.
arrival-read-with-minute = Son heure a été lue comme toute la minute { $time } (UTC).

## case_review: The parts of a reviewer's page.

case_review-request = Demande
case_review-more = En savoir plus sur ce dossier
case_review-details = Tous les autres détails de l'injonction
case_review-passed = Règles qui ne soulèvent aucune objection
case_review-progress = Avancement et chronologie
case_review-all-yes = Répondre oui à tout (seulement dans un cluster de développement)

## typing: The steps of the order's form, and the page with its answers.

typing-authority = Autorité
typing-order = Injonction
typing-data = Données
typing-offence = Infraction
typing-check = Vérifier les réponses
typing-check-hint = Comparez chaque ligne avec l'original.
typing-continue = Enregistrer et continuer
typing-change = Modifier
typing-not-given = Non indiqué
typing-implied-end = L'injonction n'indique pas de fin, notre propre valeur par défaut s'applique donc.
typing-both = Les deux
typing-further-dates = L'injonction fixe un délai, une fin de validité ou une durée de secret
typing-validated = Une autre autorité a validé l'injonction
typing-needless = Cela ne correspond pas aux choix ci-dessus. Videz ce champ, ou modifiez ces choix. La dernière adresse n'a pas de période.
typing-default-end-passed = L'injonction n'indique pas de fin et date de plus de 366 jours. Cette limite est notre propre valeur par défaut, et non celle de la loi.
typing-zone-meaning = Quel fuseau horaire l'injonction vise-t-elle ?
typing-zone-meaning-hint = { $abbreviation } a plusieurs sens. En cas de doute, interrogez l'autorité. Si l'injonction contient une seconde abréviation de ce genre, saisissez-la comme un décalage, par exemple +05:30.
typing-title = Saisir le texte de l'injonction
typing-asked = Quelles données sont demandées ?
typing-asked-hint = Les adresses à un moment donné identifient une personne, et un historique montre son activité. Les deux exigent une période. La dernière adresse n'en a pas.
typing-number = Seulement le numéro de téléphone
typing-number-last = Le numéro de téléphone et la dernière adresse IP
typing-number-period = Le numéro de téléphone et les adresses IP à un moment donné
typing-number-history = Le numéro de téléphone et l'historique des adresses IP
typing-last = Seulement la dernière adresse IP
typing-period = Seulement les adresses IP à un moment donné
typing-history = Seulement l'historique des adresses IP
typing-speech-offences = Expression, politique et convictions
typing-ordinary-offences = Autres infractions
typing-listed-offences = L'injonction cite une infraction que la loi dispense du seuil de peine
typing-law-hint = Choisissez le texte que vise la citation, quelle que soit sa graphie.
typing-other-law = Un autre texte
typing-issued-hint = Si l'injonction ne porte qu'une date, saisissez 00:00 comme heure.
typing-local-answer-by = Délai fixé par l'injonction
typing-answer-by-hint = Seulement si l'injonction en fixe un. Comptez « sous 48 heures » à partir de la réception. Le dossier affiche le délai des règles s'il expire plus tôt.
typing-closed-account = Un compte fermé ou banni n'a pas de numéro actuel. Une injonction assortie d'une période obtient aussi les anciens numéros encore conservés. Vous pouvez donc demander une période à l'autorité.
typing-inexpressible = Nous ne pouvons sélectionner qu'une période ou la dernière adresse. Choisissez la dernière adresse si l'injonction la couvre, ou demandez une période à l'autorité par le lien ci-dessous.
typing-do-not-guess = S'il manque une mention requise dans l'injonction, ne la devinez pas.
typing-date-order = Quelle date l'injonction vise-t-elle ?
typing-date-order-hint = Une erreur de jour peut désigner un tiers. En cas de doute, interrogez l'autorité. Si les lignes diffèrent, saisissez leurs dates sous la forme 2026-12-31.
typing-day-first = { $days } (jour en premier)
typing-month-first = { $days } (mois en premier)
typing-called-urgent = Le courriel se dit urgent. Choisissez ce que dit l'injonction.
typing-fill-in = Remplissez ce champ.
typing-choose = Choisissez une réponse.
typing-save-first = Vos modifications de l'injonction ne sont pas enregistrées. Choisissez d'abord « Enregistrer et continuer ».
typing-usual-findings = J'ai vérifié les trois questions suivantes. Les faits sont une infraction aux deux endroits, le droit d'aucun autre État n'interdit la divulgation, et la personne n'est pas spécialement protégée.

typing-sender = L'autorité est l'expéditeur vérifié du courriel : { $authority }.

## call_back: The texts for a call-back that covers several requests.

call_back-same-call = Le même appel peut couvrir ces demandes. Chacune s'ouvre à son tour et demande sa propre signature.
call_back-same-order = même injonction
call_back-confirmed-to-you = L'autorité vous a déjà confirmé cette même injonction, et vous l'avez attesté le { $time }. Il est inutile de rappeler, mais cette demande doit aussi porter votre signature.
call_back-confirmed-to-colleague = L'autorité a déjà confirmé cette même injonction à { $person }, qui l'a attesté le { $time } et peut signer ici sans rappeler. Ne signez que si vous avez appelé vous-même.
call_back-denied = Cette injonction est peut-être falsifiée. Le { $time }, { $person } a attesté que l'autorité ne l'a pas confirmée.
call_back-next-part = Cette page montre une autre demande de la même injonction. Vous avez signé pour :
call_back-next-order = Cette page montre une autre injonction de la même autorité. Demandez sa confirmation avant de raccrocher. Vous avez signé pour :
call_back-other-contact = Modifier les coordonnées, ou signer sur une page à part

## case: The texts of a case's page.

case-address-count = { $count ->
    [one] { $count } enregistrement d'adresse IP
   *[other] { $count } enregistrements d'adresse IP
}

case-phone-count = { $count ->
    [one] { $count } enregistrement de numéro de téléphone
   *[other] { $count } enregistrements de numéro de téléphone
}

case-title = Dossier
case-back = Retour à la liste
case-due = À décider au plus tard le
case-logged = Votre décision est inscrite au journal
case-logged-hint = Ce dossier n'attend pas d'autre décision de votre part.
case-taken-back = Votre décision est retirée
case-taken-back-hint = Elle ne compte plus.
case-other-order = L'injonction ne correspond pas à cette demande
case-order-fault = L'injonction ne peut pas être affichée pour le moment
case-also-entered = Autres éléments saisis
case-ports-and-times = Ports et heures
case-who = Qui demande, et en vertu de quelle loi
case-authority = Autorité
case-reference = Référence du dossier
case-legal-basis = Base légale
case-instrument = Type d'injonction
case-officer = Signataire
case-signature = Signature
case-unsigned = Aucune : l'injonction est arrivée sans signature
case-issued-by = Émise par
case-validated-by = Validée par
case-issued-at = Émise le
case-valid-until = Valable jusqu'au
case-whom = Qui est concerné
case-accounts = Comptes
case-numbers = Numéros de téléphone et adresses IP
case-not-shown = Non affichés
case-part = Rôle dans l'affaire
case-what-for = Dans quel but
case-purpose = Finalité
case-offence = Infraction
case-law = Texte retenu à la saisie
case-only-last-address = L'injonction demande une sélection que nous ne pouvons pas faire. Seule la dernière adresse IP est demandée, au plus tard jusqu'au { $latest }.
case-to-date = L'injonction porte sur la période « à ce jour », ou jusqu'au jour de son émission. Cette période va du { $from } au { $to } exclu.
case-all-on-record = L'injonction demande tout ce qui est conservé. La période va du { $from } au { $to } exclu, et aucune recherche ne porte sur ce qui précède.
case-offence-without-sentence = { $conduct } ({ $code }, peine maximale non indiquée)
case-case-type = Type d'affaire
case-urgency = Priorité
case-threat = Menace pour la vie
case-secret = Secret jusqu'au
case-secret-hint = Avant cette date, il est interdit d'informer la personne concernée.
case-which = Données concernées
case-found = Nombre
case-recipient = Destinataire
case-from = Début de la période
case-to = Fin de la période
case-request-period = Période de cette demande
case-order-period = Période selon l'injonction
case-from-to = Du { $from } au { $to }
case-kinds-from-to = { $kinds } : du { $from } au { $to }
case-kinds-until = { $kinds } : à tout moment jusqu'au { $to }
case-victim-hint = Les règles peuvent admettre une telle urgence sans infraction, et des harceleurs falsifient ces injonctions. Vérifiez que chaque compte, numéro et adresse appartient à une victime en danger.
case-days = Données par jour (UTC)
case-day = Jour
case-records = Données
case-rules = Résultat du contrôle des règles
case-unchecked = Aucune règle n'a été contrôlée : il n'y a pas d'injonction lisible.
case-approved = approuvé
case-earlier = Demandes antérieures
case-first = Aucune autre demande sur ces comptes n'est enregistrée dans le ressort { $place }.
case-earlier-missing = Les demandes antérieures n'ont pas pu être vérifiées pour { $places }. Il peut donc en exister.
case-last-address = Dernière adresse
case-unasked = Le bureau n'a pas pu interroger { $places }, où cette injonction est aussi acceptée. Une adresse plus récente peut y être enregistrée, et l'injonction peut l'ouvrir elle aussi.
case-unasked-unknown = On ignore si le bureau a pu interroger tous les ressorts qui acceptent cette injonction.
case-order = L'injonction telle que l'autorité l'a rédigée
case-files = Fichiers joints (SHA-256) :
case-checklist = Liste de contrôle
case-checklist-hint = Une approbation exige un oui à chaque question. Répondez oui si une question est sans objet. Vos réponses sont enregistrées au fur et à mesure.
case-skip-answers = Vous pouvez refuser sans répondre : passez à votre décision.
case-question-1 = L'injonction est-elle authentique ?
case-question-2 = L'autorité est-elle compétente en la matière ?
case-question-3 = La base légale couvre-t-elle réellement la demande ?
case-question-4 = L'injonction est-elle nécessaire et proportionnée en l'état ?
case-question-5 = Des faits sont-ils décrits, et non une simple qualification ?
case-question-6 = L'infraction est-elle autre chose que des propos protégés par la liberté d'expression ?
case-question-7 = L'affaire est-elle exempte de persécution liée à la politique, à la religion, à l'origine ethnique, à l'orientation sexuelle ou à l'asile ?
case-question-8 = L'injonction respecte-t-elle le secret professionnel, comme celui d'un avocat ou d'un journaliste ?
case-question-9 = La personne est-elle à l'abri de la torture, de la peine de mort et d'un procès inéquitable ?
case-question-10 = La communication est-elle compatible avec le droit des États tiers ?
case-question-11 = L'éventuel secret envers la personne est-il licite et limité dans le temps ?
case-question-12 = S'agit-il de la catégorie de données la moins intrusive qui suffise ?
case-question-13 = L'atteinte à d'autres personnes est-elle aussi faible que possible ?
case-question-14 = Les demandes antérieures de cette autorité sont-elles exemptes d'abus répétés ?
case-kept = Vos réponses sont enregistrées.
case-lost = Vos réponses ne sont pas enregistrées pour le moment. Ne fermez pas cette page.
case-keep = Enregistrer mes réponses
case-problem = Il y a un problème
case-unanswered = Répondez à cette question.
case-decision = Votre décision
case-approve = Approuver
case-refuse = Refuser
case-reason = Motif du refus
case-choose = Choisissez un motif
case-missing-facts = Précisions nécessaires : les faits, le rôle de la personne ou la nécessité des données
case-missing-formalities = Précisions nécessaires : la base juridique, l'infraction, la date ou la signature
case-choose-error = Un refus doit être motivé.
case-refusal-final = Un refus qui clôt le dossier ne peut pas être retiré.
case-refusal-to-panel = Un refus est d'abord soumis au collège des droits fondamentaux. S'il clôt le dossier, il ne peut plus être retiré.
case-correction = Si l'injonction doit être corrigée ou demande trop, choisissez l'un des trois premiers motifs. La personne qui a saisi la demande peut alors en saisir une autre, corrigée ou plus restreinte, et tout le monde décide à nouveau.
case-counts-from = Votre approbation comptera à partir du
case-counts-sooner = En cas d'urgence, confirmez-la avec votre fichier de clé (« bailiwick review confirm ») : elle compte alors aussitôt. Sans fichier de clé, vous ne pouvez pas abréger l'attente.
case-look-again = Vérifiez sur un autre appareil qui contient votre fichier de clé : son icône Bailiwick, ou « bailiwick review look », ouvre une page avec ce qui a été signé en votre nom. Retirez-y ce que vous n'avez pas décidé. Sans un tel appareil, demandez à la personne qui gère le serveur de votre organisation de vérifier pour vous.
case-leads-to-denial = Aucune donnée ne sera communiquée. Si la demande est acceptée, l'autorité apprend que rien n'a été trouvé.
case-any-records = toutes les données correspondantes
case-take-back = Retirer ma décision
case-answers = Vos réponses
case-superseded-answers = Les réponses d'une décision que vous avez retirée
case-keep-answers = Le journal n'en contient qu'une empreinte salée. Si vous avez rédigé une remarque ou une motivation, téléchargez-les maintenant : la console n'en garde alors aucune copie pour un audit.
case-yes = Oui
case-no = Non
case-add-note = Remarque
case-contradicts = Vous ne pouvez pas approuver tant que cette réponse est non.
case-contradicted = Vous avez répondu non à une question. Refusez la demande ou corrigez la réponse.
case-objection = Pourquoi vous y opposez-vous ?
case-objection-hint = Nécessaire uniquement en cas de refus. Votre motivation et vos réponses sont chiffrées pour le collège des droits fondamentaux. Ni les gestionnaires ni l'autorité ne peuvent les lire.
case-objection-error = Rédigez votre motivation pour le collège, en 4 000 caractères au plus.
case-reason-unsent = Votre opposition est consignée, mais sa motivation n'a pas été transmise
case-reason-unsent-hint = Téléchargez vos réponses et remettez-les vous-même au collège. Prévenez la personne qui gère cette console.
case-download-answers = Télécharger vos réponses
case-objections = Oppositions
case-no-written-reason = La motivation écrite n'est pas arrivée, ou ne peut pas être ouverte ici. Demandez-la à son auteur.

case-offence-of = { $years ->
    [one] { $conduct } ({ $code }, jusqu'à { $years } an d'emprisonnement)
   *[other] { $conduct } ({ $code }, jusqu'à { $years } ans d'emprisonnement)
}

case-and = et
case-none = aucun
case-policy-of = Règles applicables : { $jurisdiction }

case-met = { $count ->
    [one] { $count } règle ne soulève aucune objection
   *[other] { $count } règles ne soulèvent aucune objection
}

case-needed = { $more ->
    [one] { $committee } : { $more } approbation encore requise.
   *[other] { $committee } : { $more } approbations encore requises.
}

case-refused = refusé : { $reason }
case-panel-seat = Collège des droits fondamentaux, siège { $seat }
case-open-questions = Une approbation exige une réponse à chaque question. Il en manque { $missing }.

## case_doubts: Tells reviewers that an account's phone number has a reported end which the request
## ignores.

case_doubts-name = Fin douteuse d'un numéro de téléphone
case_doubts-end = Un compte a peut-être abandonné son numéro de téléphone : { $end }. La demande traite le numéro comme encore utilisé, et la réponse mentionnera ce doute.
case_doubts-replaced = La demande omet un numéro de téléphone. Selon la personne qui a saisi la demande, son compte a confirmé un numéro dans un autre ressort avant la période.
case_doubts-unknown = Cela n'a pas pu être vérifié. Rechargez la page avant de décider.

case_doubts-owner = Ancien titulaire d'un identifiant de compte
case_doubts-owner-yes = Oui. Notre service a signalé la suppression d'un compte dont l'identifiant figure dans cette demande. L'identifiant peut être réutilisé, et les données peuvent donc appartenir à une autre personne que celle visée par l'injonction.
case_doubts-owner-no = Non. Aucune suppression n'est enregistrée pour les identifiants de cette demande.
case_doubts-owner-unknown = Inconnu. Cela n'a pas pu être vérifié. Rechargez la page avant de décider.

## case_links: Tells reviewers what their approver has found about the records that link an order's
## numbers and addresses to accounts, and decides which further questions they must answer.

case_links-heading = Comment la personne a été trouvée
case_links-covered = { $target }. Le journal d'audit couvrait les données de rattachement avant la date de l'injonction.
case_links-after-order = Constat : une donnée qui rattache { $target } à un compte a été stockée le { $time }, soit à la date de l'injonction ou plus tard. Une personne connaissant l'injonction a pu choisir ce compte.
case_links-uncovered = Constat : le journal d'audit ne prouve pas que les données rattachant { $target } à un compte existaient à la date de l'injonction. Seul le fournisseur l'affirme.
case_links-suspect = Constat : une donnée qui rattache { $target } à un compte est peut-être falsifiée. Elle date de la période d'un vol déclaré.
case_links-other-time = Constat : un compte n'a utilisé { $target } que longtemps après l'heure indiquée dans l'injonction.
case_links-chosen = Constat : { $target } ne désigne personne avec certitude, et le greffe a choisi. Comptes correspondants : { $count }.
case_links-successive = Constat : { $count } comptes ont eu { $target } l'un après l'autre pendant la période de l'injonction.
case_links-late-end = Constat : un compte aurait abandonné le { $target } avant la période, mais ce signalement a été stocké à la date de l'injonction ou plus tard. La demande vise néanmoins ce compte.
case_links-rivals = Constat : d'autres comptes ne correspondent à { $target } que par des données stockées à la date de l'injonction ou plus tard ou peut-être falsifiées : { $count }.
case_links-missing-search = Constat : la recherche dans une autre juridiction n'a pas eu lieu ou n'a pas abouti. Un compte peut y correspondre mieux à { $target }.
case_links-question-1 = L'original porte-t-il la date saisie pour l'injonction ?
case_links-question-2 = Chaque constat sur la manière dont la personne a été trouvée est-il expliqué ?

## case_mail: The texts for a case's correspondence by e-mail, and for the e-mails to be sorted.

case_mail-title = Courriels à trier
case_mail-sort = Trier les courriels
case_mail-nothing = Aucun courriel n'attend ici.
case_mail-not-working = La messagerie ne fonctionne pas correctement. Prévenez l'exploitant du bureau.
case_mail-of-cases-title = Concernant des dossiers
case_mail-of-cases-meaning = Lisez chaque réponse, car elle peut contenir une nouvelle injonction ou en retirer une.
case_mail-more = Cette liste contient d'autres courriels.
case_mail-all-mail = Afficher tous les courriels
case_mail-take = C'est une nouvelle injonction
case_mail-noted = Retirer de la liste
case_mail-discard = Écarter
case_mail-of-strangers-title = Sans dossier
case_mail-of-strangers-meaning = Ces courriels viennent d'adresses absentes du registre ou ont été retirés d'un dossier. La première injonction d'une autorité arrive ici, et son délai court déjà.
case_mail-item-unknown = Dans aucun dossier
case_mail-unread = Un message sur ce dossier n'a pas été lu, et peut corriger ou retirer l'injonction. Aucune donnée n'est ouverte, envoyée ni déclarée absente avant qu'il ait été lu.
case_mail-suggested = Un courriel non lu concerne peut-être ce dossier. Lisez-le, puis acceptez-le ou retirez-le. D'ici là, aucune donnée n'est ouverte ni envoyée.
case_mail-about-this = Il concerne cette injonction
case_mail-later = D'autres courriels de l'autorité peuvent modifier cette injonction
case_mail-later-holds = Comparez le texte et les pièces jointes de chaque courriel à cette injonction. D'ici là, aucune donnée n'est ouverte, envoyée ni déclarée absente.
case_mail-later-before-entry = Lisez-les avant de saisir l'injonction. Si l'un d'eux la concerne, ouvrez ce courriel.
case_mail-this-order = Cette injonction :
case_mail-is-about = Concerne-t-il cette injonction ?
case_mail-question = Que contient ce courriel ?
case_mail-question-hint = Lisez d'abord son texte et toutes ses pièces jointes.
case_mail-answer-no = Non
case_mail-answer-yes = Oui, ou j'ai un doute
case_mail-new-order = Une nouvelle injonction
case_mail-new-order-hint = Il ne modifie aucune autre injonction.
case_mail-change = Une modification d'une injonction
case_mail-change-hint = Il corrige ou retire une injonction, même introuvable. Choisissez ceci en cas de doute.
case_mail-both = Les deux
case_mail-both-hint = Il contient une nouvelle injonction et en modifie une autre.
case_mail-neither = Ni l'un ni l'autre
case_mail-neither-hint = C'est par exemple une question, un accusé de réception ou une publicité.
case_mail-after-all = Il modifie finalement une injonction
case_mail-open-change = Modification ouverte
case_mail-which-orders = Quelles injonctions modifie-t-il ?
case_mail-which-orders-hint = Une référence peut être erronée, alors comparez aussi les comptes et les dates. Un retrait ou une correction arrête les demandes en cours.
case_mail-other-orders = Choisir parmi les injonctions de l'expéditeur
case_mail-no-orders = Cet expéditeur n'a pas d'autre injonction sans réponse.
case_mail-withdraw-order = Retirer
case_mail-correct-order = Corriger avec ces fichiers
case_mail-unlisted-order = L'injonction n'est pas dans la liste
case_mail-also-order = Il contient aussi une nouvelle injonction
case_mail-only-change = Il ne contient aucune nouvelle injonction
case_mail-own-order = Ouvrir la nouvelle injonction de ce courriel
case_mail-has-changed-case = Ce courriel a modifié l'injonction du dossier
case_mail-changed = Modifiée
case_mail-answered = Aucune réponse n'est due
case_mail-done-title = Quand chaque injonction est modifiée
case_mail-done-hint = « Terminé » libère toutes les injonctions de la liste. Une injonction saisie plus tard sera tout de même comparée à ce courriel.
case_mail-done-reason = S'il ne modifie aucune injonction, indiquez pourquoi
case_mail-done-comment = Commentaire (facultatif)
case_mail-done = Terminé
case_mail-narrow = Compte ou référence
case_mail-all-orders = Afficher toutes les injonctions
case_mail-list-grown = Une autre injonction a été saisie depuis que vous avez ouvert cette page. Relisez la liste avant de choisir « Terminé ».
case_mail-already-changed = Il a déjà modifié cette autre injonction :
case_mail-narrowed = Injonctions correspondantes : { $count } sur { $total }.
case_mail-named = Même référence
case_mail-not-entered = Pas encore saisie
case_mail-issued = Émise le
case_mail-not-asked = Quelqu'un a entre-temps traité ce courriel. Rouvrez la page du courriel.
case_mail-unexplained = Ce courriel n'a encore corrigé ni retiré aucune injonction. Enregistrez sa modification, ou indiquez pourquoi il n'en modifie aucune.
case_mail-has-changed = Ce courriel a déjà corrigé ou retiré une injonction, et compte donc comme une modification. S'il contient aussi une nouvelle injonction, indiquez qu'il contient les deux.
case_mail-decide-for = Que signifie-t-il pour le dossier { $case } ?
case_mail-decide-elsewhere = Indiquer ce qu'il signifie pour le dossier
case_mail-withdraw-own = Ce message est une injonction que l'autorité a retirée depuis
case_mail-will-replace = Si vous saisissez l'injonction avec des modifications, ses demandes antérieures sont arrêtées. Une autre injonction nécessite son propre dossier.
case_mail-shares-case = Ce dossier contient aussi les demandes d'une autre injonction et n'a donc pas de lettre commune. Téléchargez et envoyez séparément la réponse à chaque demande.
case_mail-replaces-request = Les demandes relatives au texte antérieur de cette injonction ont été arrêtées, sauf si elles avaient déjà reçu une réponse. Si ce texte était une injonction distincte, ouvrez un autre dossier pour elle.
case_mail-names-case = Ce courriel cite une injonction antérieure, et peut la corriger ou la retirer. Avant de le saisir comme nouvelle injonction, acceptez-le ou retirez-le dans ce dossier-là.
case_mail-damaged = Un message non lu sur ce dossier est endommagé sur le disque du bureau, et peut corriger ou retirer l'injonction. Aucune donnée n'est ouverte ni envoyée avant qu'un opérateur l'ait restauré.
case_mail-call-first = S'il peut provenir de l'autorité, appelez le numéro du registre avant de le retirer.
case_mail-corrected = L'autorité a corrigé cette injonction. Comparez chaque champ avec la nouvelle version, puis saisissez-la de nouveau. Aucune approbation ni aucun rappel n'est repris.
case_mail-withdrawn = L'autorité a retiré cette injonction. Plus aucune donnée n'est ouverte ni envoyée.
case_mail-still-stopping = Les coffres n'ont pas encore confirmé l'arrêt des demandes précédentes. Le bureau réessaie et retient leurs données.
case_mail-no-order = Ce message ne figure pas sur la liste des injonctions.
case_mail-file-order = Enregistrer un retrait ou déplacer ce message
case_mail-message = Message
case_mail-decide = Que signifie ce message ?
case_mail-mark-read = Il ne change rien à l'injonction
case_mail-mark-read-hint = Il reste dans ce dossier comme lu, et ne le retient plus.
case_mail-accept = Accepter dans le dossier
case_mail-dismiss = Retirer du dossier
case_mail-dismiss-hint = Il ne concerne pas ce dossier et retourne aux courriels à trier.
case_mail-correct = Utiliser comme injonction corrigée
case_mail-correct-hint = Ses fichiers remplacent l'injonction, et les demandes en cours sont retirées. Vous saisissez ensuite de nouveau l'injonction sous le même numéro.
case_mail-withdraw = L'autorité a retiré l'injonction
case_mail-withdraw-hint = Les demandes en cours sont retirées, aucune réponse n'est due, et l'injonction sera désormais refusée. Si l'expéditeur n'est pas vérifié, appelez d'abord le numéro du registre.
case_mail-take-hint = Il reçoit son propre dossier, dont le délai court depuis son arrivée.
case_mail-further = Ouvrir un dossier pour une autre injonction contenue dans ces fichiers
case_mail-further-hint = Le nouveau dossier a les mêmes fichiers, la même heure d'arrivée et son propre numéro.
case_mail-discard-hint = Il quitte la liste. Vous pouvez annuler cela tant que le bureau ne l'a pas supprimé.
case_mail-undo = Remettre sur la liste
case_mail-undo-hint = Son délai court toujours depuis son arrivée.
case_mail-move = Il ne contient aucune nouvelle injonction : le déplacer dans ce dossier
case_mail-move-label = Numéro du dossier auquel il appartient
case_mail-state-order = Injonction
case_mail-state-unsorted = Non trié
case_mail-state-suggested = Concerne peut-être le dossier
case_mail-state-unread = Non lu
case_mail-state-read = Lu
case_mail-state-discarded = Écarté
case_mail-state-withdrawn = Retirée
case_mail-event-corrected = a fait d'un message l'injonction corrigée
case_mail-event-withdrawn = a enregistré que l'autorité a retiré l'injonction
case_mail-event-hold = a saisi une conservation
case_mail-event-passphrase = a donné la phrase secrète à l'autorité
case_mail-earlier-version = Version antérieure
case_mail-no-case = Aucun autre dossier ne porte ce numéro. Copiez ses huit caractères en haut de la page du dossier.
case_mail-not-in-case = Le message n'est plus dans ce dossier. Quelqu'un l'a peut-être déplacé.
case_mail-several-orders = Ce dossier contient plusieurs injonctions, donc rien n'a été modifié. Vérifiez chaque demande, car deux peuvent viser la même injonction. Déclarez un retrait sur la page de chaque demande concernée. Pour une correction, retirez ces demandes et saisissez la correction comme une nouvelle injonction.
case_mail-in-use = Le message reste dans son dossier, car une demande, une correction ou un retrait repose sur lui.
case_mail-order-changed = L'injonction a été corrigée, retirée ou déplacée dans un autre dossier. Rouvrez le dossier.
case_mail-held-back = Les données sont retenues
case_mail-restored-checked = J'ai vérifié ce dossier
case_mail-restored = Ce dossier a été restauré à partir de la sauvegarde du { $time }, et tout ce qui a suivi manque. Cherchez dans la messagerie et le courrier une prolongation du secret, une correction ou un retrait, et vérifiez si la réponse a été envoyée. Aucun avis ni aucune réponse ne part avant la vérification du dossier.
case_mail-to-case = Ouvrir le dossier
case_mail-send-answer = Envoyer la réponse à { $address }
case_mail-send = Envoyer par courriel
case_mail-send-again = Renvoyer par courriel
case_mail-being-sent = Un courriel est en cours d'envoi à l'autorité. En cas d'échec, le dossier revient dans la liste des tâches.
case_mail-letter-goes-to = Par courriel, la lettre part sans chiffrement à { $address }, l'adresse du registre. N'y mettez pas de données.
case_mail-no-address = La réponse ne peut pas être envoyée par courriel, car le registre n'a pas d'adresse pour cette autorité, ou elle n'est pas active.
case_mail-not-logged = Aucun courriel ne peut être envoyé à cette autorité, car son inscription manque au registre journalisé ou y est différente. Demandez au collège des droits fondamentaux de comparer les deux et de journaliser la bonne inscription, ce qui prend un jour. D'ici là, n'utilisez qu'une adresse et un numéro tirés d'un annuaire officiel.
case_mail-for-certificate = L'adresse est celle du registre. La réponse est chiffrée pour le certificat de l'autorité, { $subject }.
case_mail-goes-unsigned = La lettre et le certificat d'authenticité partent sans signature. Si l'autorité en exige une, envoyez aussi un exemplaire signé.
case_mail-with-passphrase = L'adresse est celle du registre. La réponse est chiffrée avec une phrase secrète, que vous voyez une seule fois et donnez à l'autorité par téléphone.
case_mail-unusable-certificate = Le certificat de l'autorité a expiré ou ne peut pas servir au chiffrement. Demandez-en un nouveau.
case_mail-not-sent = La réponse n'a pas été envoyée
case_mail-too-large = La réponse dépasse 16 Mo, ce qui est trop pour un courriel. Téléchargez-la et transmettez-la autrement.
case_mail-no-records = Cette console n'a pas accès aux données ouvertes. Seule une personne qui peut les télécharger peut les envoyer, tant qu'elles sont conservées.
case_mail-call = Donnez la phrase secrète par téléphone
case_mail-call-hint = La réponse chiffrée est en route. Appelez le numéro du registre, et ne mettez jamais la phrase secrète dans un courriel. Les tirets en font partie.
case_mail-passphrase = Phrase secrète
case_mail-shown-once = La phrase secrète n'est enregistrée nulle part et ne sera plus affichée. Si elle est perdue, renvoyez la réponse.
case_mail-passphrase-given = J'ai donné la phrase secrète
case_mail-passphrase-open = La réponse est partie, mais l'autorité ne peut pas l'ouvrir sans la phrase secrète.
case_mail-item-reply = Réponse reçue
case_mail-item-bounce = Avis de non-remise
case_mail-sender-uploaded = Les fichiers ont été téléversés. Le bureau n'a donc pas vérifié leur expéditeur.
case_mail-sender-verified = Expéditeur vérifié : le serveur de messagerie du bureau confirme l'adresse, et elle figure au registre.
case_mail-sender-other-authority = L'expéditeur est une autorité inscrite au registre, mais pas celle que désigne l'injonction.
case_mail-sender-unregistered = Le serveur de messagerie du bureau confirme l'adresse de l'expéditeur, mais elle n'a pas été trouvée au registre à l'arrivée du courriel, ou le bureau ne le notait pas encore.
case_mail-sender-lookup-failed = L'expéditeur n'est pas encore vérifié, car une requête DNS a échoué. Ce n'est pas un signe de falsification. Un nouveau courriel de l'autorité sera vérifié à son tour.
case_mail-sender-unverified = Expéditeur non vérifié : le serveur de messagerie du bureau ne confirme pas l'adresse. N'importe qui a pu envoyer ce courriel.
case_mail-reviewer-unread = Le bureau a un message non lu sur cette injonction, qui peut la corriger ou la retirer. Attendez qu'il ait été lu avant de décider.
case_mail-reviewer-unknown = Il n'a pas été possible de vérifier si le bureau a un message non lu sur cette injonction. Rechargez la page.
case_mail-reviewer-corrected = Cette injonction est une version corrigée. Aucune décision ni aucun rappel concernant la version précédente ne vaut pour elle.
case_mail-sent-acknowledgement = Accusé de réception à { $address }
case_mail-sent-letter = Lettre à { $address }
case_mail-sent-answer-for-certificate = Réponse à { $address }, pour son certificat
case_mail-sent-answer-with-passphrase = Réponse à { $address }, avec une phrase secrète
case_mail-delivery-waiting = En cours d'envoi
case_mail-delivery-failed = Échec de l'envoi
case_mail-delivery-sent = Envoyé
case_mail-delivery-bounced = Non remis
case_mail-delivery-confirmed = Réception confirmée

## case_page

case_page-received = Reçue
case_page-arrived = Arrivée
case_page-answered-meaning = La réponse à l'ensemble de l'injonction a été envoyée à l'autorité.
case_page-also = À faire aussi :
case_page-history = Historique
case_page-comments = Commentaires
case_page-add-comment = Ajouter un commentaire
case_page-comment-label = Commentaire pour vos collègues. Il ne quitte jamais le bureau.
case_page-save-comment = Enregistrer le commentaire
case_page-commented = a commenté
case_page-comment-length = Le commentaire est vide ou trop long, ou le dossier n'a plus de place pour d'autres commentaires.
case_page-unsigned = La transcription n'est pas encore signée
case_page-take-over = La saisir en mon nom
case_page-take-over-hint = Seule la personne qui a saisi l'injonction peut signer. N'utilisez ce bouton que si elle est absente. Les demandes non signées sont arrêtées et saisies de nouveau en votre nom, puis vous les comparez et les signez.
case_page-not-unsigned = Plus aucune demande de ce dossier n'attend la signature d'une autre personne. Rouvrez le dossier.
case_page-entering = Les demandes de l'injonction ne sont pas encore toutes saisies. Le bureau réessaie de lui-même.
case_page-more = Autres éléments du dossier
case_page-order = Ce que dit l'injonction
case_page-request = Pour les comités et les commandes, cette demande est
case_page-enter-again = Modifier l'injonction ou la saisir de nouveau
case_page-sign-later = Signer sur une page à part
case_page-just-compared = Vous venez de comparer votre saisie à l'original. Signez pour attester qu'ils concordent. Une autre personne rappellera ensuite l'autorité.
case_page-answer = La réponse
case_page-open-and-send = Ouvrir les données et envoyer la réponse
case_page-only-open = Ouvrir les données et lire d'abord la réponse
case_page-by-hand = La télécharger ou l'envoyer autrement
case_page-package = Ce fichier contient les données, une lettre et la liste de ses fichiers. Il est conservé jusqu'au { $until }.
case_page-held-back = En suspens
case_page-released = Libéré
case_page-released-meaning = Des données ou le résultat d'une recherche ont été libérés, et la réponse n'a pas été envoyée.
case_page-to-send = À envoyer
case_page-to-send-meaning = Une réponse, sa phrase secrète ou une confirmation doit encore parvenir à l'autorité.
case_page-latest-comment = Dernier commentaire
case_page-commented-mail = a commenté un courriel
case_page-unsaved-text = Ce texte n'est pas enregistré. Si vous choisissez de nouveau l'autre bouton, il sera perdu.
case_page-unconfirmed = L'injonction sera transmise aux comités une fois confirmée.

## cases: The texts for finding cases, and for a case's summary, next steps and timeline.

cases-one-case = 1 dossier
cases-range-of-cases = Dossiers { $first } à { $last } sur { $all }
cases-on-this-page = Dossiers sur cette page : { $count }
cases-and-more = { $named } et { $more } de plus
cases-demand-with-search = { $authority } demande qui se trouve derrière { $subjects }, ainsi que { $data } des comptes trouvés.
cases-demand-for-accounts = { $authority } demande { $data } concernant { $subjects }.
cases-title = Tous les dossiers
cases-search = Rechercher un dossier
cases-search-hint = Saisissez un numéro de dossier, une autorité, sa référence ou une personne responsable. Il n'y a pas de recherche par compte.
cases-find = Rechercher
cases-state = État
cases-totals = Dossiers par état
cases-all = Tous
cases-open = En cours
cases-granted = Accordés
cases-ended = Refusés ou terminés
cases-one-state = Un seul état
cases-released = Accès autorisé
cases-used = Ouvert ou recherché
cases-withdrawn-or-recalled = Retiré ou révoqué
cases-none-found = Aucune demande ne correspond. Vérifiez l'orthographe, utilisez moins de mots ou choisissez un autre état.
cases-pages = Pagination
cases-newer = Dossiers plus récents
cases-older = Dossiers plus anciens
cases-previous-page = Page précédente
cases-next-page = Page suivante
cases-received = Saisi le
cases-next-step = Prochaine étape
cases-in-charge = Responsable
cases-number = Numéro de dossier
cases-jurisdiction = Juridiction
cases-arrivals = Fichiers sans demande
cases-closed-arrival = Clos
cases-in-holds = Rechercher plutôt parmi les conservations
cases-all-open = Voir tous les dossiers en cours
cases-only-entered = Les injonctions qui restent à saisir figurent parmi les dossiers en cours.
cases-missed = Non ouvert à temps
cases-missed-meaning = La demande a été approuvée, mais elle a expiré avant que le destinataire ne l'utilise.
cases-wrongly-entered = Saisie incorrecte
cases-wrongly-entered-meaning = La demande a été refusée en raison de sa saisie. L'injonction elle-même n'a pas été refusée.
cases-voided = Dépassée
cases-voided-meaning = Les règles ont changé ou des données ont été retirées depuis la saisie de la demande, qui ne peut donc pas recevoir de réponse.
cases-answer-sent = Réponse envoyée
cases-answer-sent-meaning = Les données ont été ouvertes et envoyées à l'autorité.
cases-no-objection = Aucune règle ne s'oppose à la demande.
cases-waiting = En attente d'autres personnes
cases-missed-task = Traiter la demande expirée
cases-missed-hint = Si l'injonction est encore valable, saisissez-la de nouveau. Sinon, demandez-en une nouvelle à l'autorité. Marquez ensuite cette demande comme traitée.
cases-check-task = Vérification automatique de l'injonction
cases-approve-task = Décision du comité
cases-release-task = Dernière vérification et remise des parts
cases-recipient-task = Retrait par le destinataire
cases-notice-task = Information de la personne concernée
cases-servers = Les serveurs des comités
cases-any-clerk = Toute l'équipe
cases-only-search = Cette demande sert seulement à savoir à qui appartient ce numéro ou cette adresse.
cases-expires-first = L'injonction expire avant cette date, et aucune donnée ne s'ouvre après le
cases-summary = L'injonction en bref
cases-requires = La règle exige :
cases-timeline = Historique
cases-no-timeline = L'historique est illisible pour le moment. Rechargez la page dans une minute.
cases-arrived = Les fichiers de l'autorité sont arrivés
cases-typed = a transcrit l'injonction pour vérification
cases-entered = a saisi la demande
cases-approved = a approuvé la demande
cases-cleared = a laissé la demande suivre son cours
cases-confirmed = a confirmé sa décision
cases-taken-back = a retiré sa décision
cases-not-released = n'a pas remis sa part
cases-was-refused = La demande a été refusée
cases-replaced = Une demande corrigée a remplacé celle-ci
cases-lapsed = Le délai de la demande a expiré
cases-stopped = a arrêté la demande
cases-stop-withdrawn = l'autorité a retiré l'injonction
cases-stop-withdrawn-unsent = l'autorité a retiré l'injonction avant l'envoi de la réponse
cases-stop-corrected = l'autorité a corrigé l'injonction
cases-stop-retyped = l'injonction a été saisie de nouveau avec des modifications
cases-stop-taken-over = un collègue a repris l'injonction
cases-stop-cancelled = sa saisie a été annulée
cases-searched = a fait la recherche
cases-opened = a ouvert les données
cases-sent = a envoyé la réponse à l'autorité
cases-details = Détails techniques (en anglais)
cases-unreadable-order = N'approuvez pas cette demande. Rechargez la page dans une minute, et prévenez l'exploitant de la console si ce message reste.
cases-other-order = La demande porte sur autre chose que l'injonction. Refusez-la.
cases-assumed = Cette valeur a été déduite du fichier. Comparez-la à l'original.
cases-remarks = Certaines parties du fichier sont ambiguës. Comparez l'injonction à l'original.
cases-no-reminders = Cette liste est incomplète : des conservations, des avis aux utilisateurs ou des modifications du registre n'ont pas pu être lus. Rechargez la page dans une minute.
cases-incomplete-look = Une lecture ou un envoi a échoué, et cette page est peut-être incomplète. Rechargez-la dans une minute.
cases-thousands-separator =  
cases-colleague-of = Une autre personne que { $clerk }
cases-reason = Motif :
cases-refused = a refusé :
cases-one-member = membre des comités a
cases-several-members = membres des comités ont
cases-assessed = vérifié l'injonction automatiquement
cases-released-its-share = remis sa part
cases-released-by-other = remis leur part
cases-denial-cleared = confirmé la réponse qu'il n'y a aucune donnée
cases-how-to-open = Les données ne s'ouvrent qu'une fois, et ne peuvent plus être ouvertes après le { $until }.
cases-demand-phones = les numéros de téléphone
cases-demand-addresses = les adresses IP
cases-demand-both = les numéros de téléphone et les adresses IP
cases-period = La période va du { $from } au { $to }.
cases-conduct = Les faits reprochés sont : « { $conduct } ».

## codes: The states of a request, and the names of other fixed values.

codes-state-in-review = En examen
codes-state-in-review-meaning = Les deux comités décident.
codes-state-approved = Approuvé
codes-state-approved-meaning = Les machines des comités vérifient tout une dernière fois.
codes-state-releasing = Ouverture en cours
codes-state-releasing-meaning = Les premiers membres ont remis leur part.
codes-state-disclosed = Prêt à ouvrir
codes-state-disclosed-meaning = Le destinataire peut ouvrir les données.
codes-state-delivered = Données ouvertes
codes-state-delivered-meaning = Le destinataire a ouvert les données.
codes-state-no-data = Aucune donnée
codes-state-no-data-meaning = Aucune donnée de ce type n'a été trouvée.
codes-state-refused = Refusé
codes-state-refused-meaning = Rien n'est communiqué.
codes-state-recalled = Révoqué
codes-state-recalled-meaning = La demande a été arrêtée ou remplacée par une demande ultérieure.
codes-state-lapsed = Caduc
codes-state-lapsed-meaning = Le délai est écoulé. Rien n'est communiqué.
codes-state-triage = Vérification en cours
codes-state-triage-meaning = Les machines des comités vérifient le respect des règles.
codes-state-incomplete = Incomplet
codes-state-incomplete-meaning = Il faut compléter ou corriger quelque chose, ou rappeler l'autorité.
codes-state-held-for-authority = Devant l'autorité chargée de l'exécution
codes-state-held-for-authority-meaning = L'autorité chargée de l'exécution peut encore s'opposer.
codes-state-escalated = Devant le collège des droits fondamentaux
codes-state-escalated-meaning = Le collège des droits fondamentaux décide si le dossier suit son cours.
codes-state-withdrawn = Retiré
codes-state-withdrawn-meaning = La demande a été retirée avant toute communication.
codes-state-closed = Clos
codes-state-closed-meaning = Les données ont été ouvertes, et la question de l'information de la personne est réglée.
codes-state-failed = Échoué
codes-state-failed-meaning = Le dossier est approuvé, mais trop de membres refusent de remettre leur part.
codes-category-subscriber = Numéro de téléphone d'un compte
codes-category-identification = Données d'identification, dont des adresses IP
codes-category-traffic = Données de trafic, dont des adresses IP sur une période
codes-purpose-identify = Identifier une personne
codes-purpose-history = Retracer les adresses utilisées dans le temps
codes-purpose-search = Identifier la personne derrière un numéro de téléphone ou une adresse IP
codes-none = Aucune donnée : il s'agit seulement de rechercher qui a utilisé un numéro ou une adresse
codes-instrument-production = Injonction européenne de production
codes-instrument-preservation = Injonction européenne de conservation
codes-priority-routine = Ordinaire
codes-priority-high = Prioritaire
codes-priority-emergency = Urgence : une vie est en danger
codes-committee-workflow = Comité de traitement
codes-committee-legal-review = Comité juridique
codes-seat-seat = siège

## codes, state: The states of a search.

codes-search-state-disclosed = Recherche possible
codes-search-state-disclosed-meaning = Le destinataire peut rechercher qui a utilisé le numéro ou l'adresse.
codes-search-state-delivered = Recherche faite
codes-search-state-delivered-meaning = Le destinataire a fait la recherche et en connaît le résultat.
codes-search-state-no-data = Rien à rechercher
codes-search-state-no-data-meaning = Aucune donnée de cette période ne permet une recherche.
codes-search-state-failed = La recherche est approuvée, mais trop de membres refusent d'y participer.

## codes, refusal: A short description of a refusal code.

codes-refusal-authenticity = authenticité non établie
codes-refusal-invalid-issuing-authority = autorité non compétente
codes-refusal-incomplete = demande incomplète
codes-refusal-manifest-errors = erreur manifeste
codes-refusal-insufficient-information = précisions nécessaires
codes-refusal-service-not-covered = données non couvertes par la loi
codes-refusal-offence-not-covered = l'infraction ne justifie pas la communication
codes-refusal-overbroad = demande trop large
codes-refusal-not-reachable-use-mla = entraide judiciaire nécessaire
codes-refusal-conflict-of-law = interdit par le droit d'un autre État
codes-refusal-immunity-or-privilege = immunité ou privilège de la personne
codes-refusal-press-or-expression = atteinte à la liberté de la presse ou d'expression
codes-refusal-political-offence = infraction politique
codes-refusal-fundamental-rights = droits fondamentaux menacés
codes-refusal-ne-bis-in-idem = personne déjà jugée
codes-refusal-not-suspect = personne non suspecte
codes-refusal-data-not-held = données inexistantes
codes-refusal-expired = injonction expirée
codes-refusal-de-facto-impossibility = exécution impossible
codes-refusal-enforcing-authority = opposition de l'autorité chargée de l'exécution
codes-refusal-duplicate = répète une injonction antérieure

## codes, issuer: The role in which an order was issued.

codes-issuer-judge = Un juge
codes-issuer-court = Une juridiction
codes-issuer-investigating-judge = Un juge d'instruction
codes-issuer-prosecutor = Le ministère public
codes-issuer-police = La police
codes-issuer-agency = Un autre service de l'État
codes-issuer-grand-jury = Un grand jury
codes-issuer-independent-authoriser = Un organe indépendant d'autorisation
codes-issuer-central-authority = Une autorité centrale d'entraide judiciaire

## codes, subject: The subject's role in the case, such as suspect or witness.

codes-subject-suspect = Personne suspecte
codes-subject-accused = Personne poursuivie
codes-subject-convicted = Personne condamnée
codes-subject-victim = Victime ou personne disparue
codes-subject-witness = Témoin
codes-subject-unstated = L'injonction ne le précise pas

## codes, victim: The kind of person whose life is in danger.

codes-victim-child = Un enfant
codes-victim-known-person = Une ou plusieurs personnes connues
codes-victim-public = Le public
codes-victim-subject = L'utilisateur du compte

## codes, case type: A type of case.

codes-case-type-child-exploitation = Abus sexuels ou exploitation sexuelle d'enfants
codes-case-type-corruption = Corruption
codes-case-type-cybercrime = Cybercriminalité
codes-case-type-defamation = Diffamation
codes-case-type-drugs = Stupéfiants
codes-case-type-harassment = Harcèlement ou menaces
codes-case-type-hate-speech = Discours de haine
codes-case-type-human-trafficking = Traite des êtres humains
codes-case-type-missing-person = Personne disparue
codes-case-type-money-laundering = Blanchiment
codes-case-type-fraud = Escroquerie
codes-case-type-sexual-abuse = Abus sexuels ou exploitation sexuelle
codes-case-type-theft = Vol
codes-case-type-terrorism = Terrorisme ou menace pour la sécurité publique
codes-case-type-violence = Violences
codes-case-type-other = Autre
codes-case-type-not-specified = L'injonction ne le précise pas

## codes, statement: Describes a logged statement, given its code.

codes-statement-called-back = a rappelé l'autorité
codes-statement-transcribed = a signé la transcription
codes-statement-notified = a informé l'autorité chargée de l'exécution
codes-statement-enforcing-cleared = déclare que l'autorité chargée de l'exécution ne s'oppose pas
codes-statement-enforcing-objected = déclare que l'autorité chargée de l'exécution s'oppose
codes-statement-validated = a remis la validation de l'injonction
codes-statement-annulled = déclare qu'une juridiction a annulé l'injonction
codes-statement-notice-settled = déclare que la question de l'information de la personne est réglée
codes-statement-withdrawn = déclare que l'autorité a retiré l'injonction
codes-statement-mailbox-checked = déclare que la boîte aux lettres ne contient ni correction ni retrait, afin qu'il puisse être répondu à l'injonction sans le bureau
codes-statement-reinstated = déclare que l'injonction n'a finalement pas pris fin

## codes, obstacle: Explains why a reviewer cannot decide on a case, given the approver's code for
## the reason.

codes-obstacle-decided = Une décision a déjà été prise pour votre siège dans ce dossier.
codes-obstacle-own-request = Vous avez saisi cette demande : d'autres doivent en décider.
codes-obstacle-key-too-new = Certaines de ces données sont antérieures à votre clé d'accès, qui ne vaut pour elles que dans les demandes saisies un jour après sa certification. Décidez avec un fichier de clé plus ancien (« bailiwick review »), ou faites saisir la demande à nouveau plus tard.
codes-obstacle-no-key = Le fichier de confiance de votre organisation ne mentionne pas votre clé d'accès. Adressez-vous à la personne qui le tient.
codes-obstacle-no-passkey = Vous n'avez pas de clé d'accès pour décider ici. Demandez une invitation à l'exploitant de la console.
codes-obstacle-taken-back = Vous avez retiré une décision. Pour prendre à nouveau la même, il vous faut votre fichier de clé (« bailiwick review »).
codes-obstacle-other = Vous n'avez rien à décider pour le moment.

## decide: The texts of the page that asks for a signature.

decide-approval = { $accounts ->
    [0] Vous approuvez la communication de { $records } concernant les comptes visés. Destinataire : { $recipient }. Autorité requérante : { $authority } ({ $reference }).
    [one] Vous approuvez la communication de { $records } concernant { $accounts } compte. Destinataire : { $recipient }. Autorité requérante : { $authority } ({ $reference }).
   *[other] Vous approuvez la communication de { $records } concernant { $accounts } comptes. Destinataire : { $recipient }. Autorité requérante : { $authority } ({ $reference }).
}

decide-refused-at-once = Votre comité ne pourra plus approuver le dossier : il sera refusé aussitôt.

decide-still-needed = { $needed ->
    [one] { $left ->
        [one] Il faudra encore { $needed } approbation de votre comité, où { $left } membre peut en donner une.
       *[other] Il faudra encore { $needed } approbation de votre comité, où { $left } membres peuvent en donner une.
    }
   *[other] { $left ->
        [one] Il faudra encore { $needed } approbations de votre comité, où { $left } membre peut en donner une.
       *[other] Il faudra encore { $needed } approbations de votre comité, où { $left } membres peuvent en donner une.
    }
}

decide-title = Signer votre décision
decide-is-final = Vous pouvez retirer une décision jusqu'à la remise des données ou au refus du dossier. Ensuite, elle est définitive.
decide-to-panel = Le collège des droits fondamentaux décide d'abord si le dossier suit son cours.
decide-take-back-title = Retirer votre décision
decide-taken-back = Elle ne comptera plus. Pour prendre à nouveau la même décision, il vous faudra votre fichier de clé (« bailiwick review »).
decide-answers = Vos réponses : vous en signez une somme de contrôle
decide-sign = Signer avec votre clé d'accès
decide-rule = Si votre clé de sécurité vous est demandée à un autre moment, arrêtez-vous et appelez-nous.
decide-back = Retour au dossier, sans signer
decide-search-approval = Vous approuvez que { $recipient } recherche qui a utilisé les numéros de téléphone et les adresses IP visés par la demande { $reference } ({ $authority }). Aucune donnée n'est communiquée.
decide-refusal = Vous refusez la demande { $reference } ({ $authority }). Votre motif : { $reason }.
decide-take-back = Vous retirez votre décision sur la demande { $reference } ({ $authority }).

## desk: The texts of an intake desk's pages.

desk-parts = Rubriques de la console
desk-tasks = À faire
desk-panel = Collège des droits fondamentaux
desk-orders = Saisir une injonction
desk-task = Ce qu'il faut faire
desk-contact = Coordonnées au registre
desk-no-tasks = Il n'y a rien à faire.
desk-no-panel = Aucun dossier n'attend le collège des droits fondamentaux.
desk-panel-hint = Chaque membre ouvre la demande ici, lit l'injonction et décide. Si l'injonction n'a pas été saisie dans cette console, un membre d'un comité vous la montre.
desk-more = Cette liste ne montre que les tâches les plus urgentes. Il y en a d'autres.
desk-going-on = Dossiers en attente d'autres personnes
desk-drop = Déposez le fichier que l'autorité a envoyé, avec toutes les pièces jointes.
desk-drop-again = Déposez à nouveau l'injonction de cette demande, ou l'injonction corrigée. Choisissez ensuite ce qui reste demandé.
desk-unreadable = Ces fichiers ne contiennent aucune injonction que ce programme sache lire
desk-readable = Il lit les messages au format ETSI TS 103 120 (XML ou JSON), les injonctions signées avec ce programme (JSON) et les formulaires remplis à la main (TOML ou JSON). Si l'injonction est sur papier ou en PDF, déposez la version numérisée ou le PDF, et saisissez son contenu.
desk-files = L'injonction et les pièces jointes
desk-files-hint = Un courriel (.eml), un PDF, un scan ou un message ETSI, jusqu'à 32 Mo en tout. Les fichiers sont conservés dans un dossier, dont le délai court.
desk-read = Lire les fichiers
desk-an-order = Une injonction
desk-ready = Cette injonction peut être saisie
desk-ready-again = Cette injonction a déjà été saisie
desk-ready-hint = Elle est signée, et rien ne manque.
desk-not-ready = Cette injonction ne peut pas encore être saisie
desk-unsigned = Elle n'est pas signée par l'autorité, et les règles n'acceptent à la place aucune des pièces jointes. Renvoyez-la pour signature, puis saisissez le fichier signé comme nouvelle injonction.
desk-other-files = Elle énumère d'autres fichiers que ceux que vous avez déposés. Déposez-la à nouveau avec toutes les pièces jointes.
desk-no-paper = Déposez aussi la version numérisée ou le PDF de l'injonction : une somme de contrôle du fichier fait partie de la saisie.
desk-other-case = Elle concerne une autre affaire que la demande à remplacer.
desk-said = Contenu de l'injonction
desk-asked-data = Données demandées
desk-found = Ce qui serait trouvé
desk-remarks = À examiner avant de continuer
desk-untried = Aucune règle n'a encore été contrôlée : il manque trop d'éléments.
desk-would-refuse = Serait refusée
desk-would-return = Serait incomplète
desk-would-ask = Une personne décide
desk-next = Ce qu'il faut faire ensuite
desk-to-sign = Faire signer l'injonction
desk-to-sign-hint = La personne compétente de l'autorité signe ce fichier sur son propre appareil et le renvoie :
desk-take-order = Télécharger l'injonction à signer
desk-enter = Saisir l'injonction
desk-enter-hint = Vous ne pourrez pas décider d'une demande que vous avez saisie.
desk-search = Chercher d'abord la personne
desk-search-hint = L'injonction désigne quelqu'un par un numéro de téléphone ou une adresse IP. Les deux comités décident si vous pouvez rechercher de qui il s'agit. La page du dossier vous ramène ensuite à l'injonction.
desk-may-be-lost = Après une défaillance du système, de telles données ont pu être perdues ({ $places }). Un compte qui semble ne pas en avoir en avait peut-être, et un numéro de téléphone a pu passer à un autre compte. La réponse à l'autorité le précise.
desk-nobody-found = La recherche n'a trouvé personne. Cette commande rédige la lettre à l'autorité, et y indique les données qui n'ont pas pu être examinées. Remplacez ORDER par le fichier de l'injonction :
desk-meant = Qui l'injonction vise-t-elle ?
desk-place = Dans quels États
desk-place-hint = Une demande est saisie dans chacun d'eux, et décidée séparément.
desk-leads = { $jurisdiction } est chef de file pour cette injonction : elle y est saisie avec ou sans données.
desk-lead-missing = { $jurisdiction } est chef de file pour cette injonction. Tant que vous ne l'y saisissez pas, il est impossible de répondre à l'autorité qu'aucune donnée n'est détenue.
desk-panel-refused-part = Un collège des droits fondamentaux a refusé une autre partie de cette injonction. Cette partie n'a donc pas été saisie. Envoyez le refus. Si l'autorité lève les doutes du collège, saisissez de nouveau la partie refusée, puis celle-ci une fois que ce collège a donné son accord.
desk-recipient = Qui reçoit les données
desk-recipient-hint = Seule la clé de ce destinataire les ouvre.
desk-searcher = Qui fait la recherche
desk-searcher-hint = Seule la clé de ce destinataire montre qui a été trouvé.
desk-dual = Où les faits sont-ils aussi punissables ?
desk-conflict = Le droit d'un autre État interdit-il la communication ?
desk-protected = La personne bénéficie-t-elle d'une protection particulière ?
desk-unchecked-hint = Sans réponse, ce point compte comme non vérifié, et l'injonction revient comme incomplète.
desk-less = Demander moins que l'injonction
desk-less-hint = Retirez ce qui n'est pas nécessaire.
desk-cap = Nombre maximal de données
desk-cap-hint = S'il y en a davantage, l'injonction n'est pas saisie.
desk-entered = L'injonction est saisie
desk-entered-again = Cette injonction avait déjà été saisie
desk-search-entered = La recherche est saisie
desk-search-entered-again = Cette recherche avait déjà été saisie
desk-not-entered = Elle n'a pas été saisie ici.
desk-before-restore = Cette injonction a peut-être déjà reçu une réponse, car des demandes antérieures ont été perdues lors de la restauration d'une sauvegarde. Vérifiez vos dossiers et, le cas échéant, retirez la nouvelle demande.
desk-answered-before = Une injonction de cette autorité portant cette référence a reçu une réponse avant la restauration d'une sauvegarde. Retirez la nouvelle demande s'il s'agit de la même injonction.
desk-entered-nowhere = Rien n'a été saisi dans aucun de ces États.
desk-partly-entered = Seule une partie de l'injonction a été saisie
desk-enter-in = Saisir l'injonction pour { $places }
desk-missing-hint = Des données peuvent s'y trouver : toute réponse autre qu'un refus reste donc partielle d'ici là. Si vous excluez un ressort, la réponse n'en dit rien.
desk-look-up-again = Répéter les vérifications qui ont échoué
desk-leave-out = Exclure { $place } de la réponse
desk-not-applied = Une demande est déjà ouverte pour cette injonction : vos modifications n'ont pas été appliquées. Pour la corriger, remplacez-la depuis la page du dossier.
desk-entered-yourself = Vous l'avez déjà saisie : c'est la même demande.
desk-see-request = Voir la demande
desk-back-to-order = Retour à l'injonction
desk-nothing-to-do = Vous n'avez rien à faire.
desk-not-released = Les membres refusent de remettre les données, pour les raisons ci-dessous. Si elles n'indiquent pas quoi faire, prévenez les administrateurs des deux organisations. Si le dossier dépasse un quota, ils peuvent le relever, et le dossier reprend alors sans nouvelles approbations.
desk-release-hint = Si cela dure plus d'un quart d'heure, adressez-vous aux administrateurs des deux organisations. Le quota du jour est peut-être épuisé. Ils peuvent le relever, et il repart à minuit UTC.
desk-findings = Répondre aux questions laissées ouvertes
desk-findings-hint = Il manque pour les contrôles une réponse qui n'a pas été donnée lors de la saisie. Si la saisie a été faite ici, choisissez « Demander moins ou corriger », déposez à nouveau l'injonction et répondez. Si elle a été faite par une commande, exécutez-la à nouveau avec --findings.
desk-by-file = Votre clé d'accès ne permet pas de signer ceci. Une personne qui possède le fichier de clé approprié peut le faire sur son propre appareil :
desk-by-file-yet = Les clés d'accès ne permettront de signer ceci qu'une fois tous les serveurs mis à jour. D'ici là, signez avec un fichier de clé sur votre propre appareil :
desk-called = Coordonnées utilisées pour l'appel
desk-validation = Le fichier de l'autorité de validation
desk-state = Déclarer ce qui s'est passé
desk-sign-statement = Signer votre déclaration
desk-ends = Plus rien ne sera alors communiqué pour cette demande.
desk-ends-order = Plus rien ne sera alors communiqué pour cette injonction, dans aucune juridiction. Seules deux personnes, dont une du contrôle juridique, peuvent ensemble revenir sur cette déclaration.
desk-reinstates = Dès que deux personnes, dont une du contrôle juridique, l'ont déclaré en 72 heures, l'injonction peut être saisie de nouveau. Elle est alors réexaminée.
desk-unread = Aucun membre d'un comité n'a lu cette injonction. Vérifiez dans l'injonction elle-même qu'elle n'est plus secrète : après votre signature, tout le monde peut en prendre connaissance.
desk-look-again = Aucune donnée n'est communiquée dans les premières minutes qui suivent votre signature. Profitez-en pour demander à un membre d'un comité de vérifier sur un autre appareil : sa page de cette demande montre ce qui a été signé. Si ce n'est pas ce que vous vouliez signer, retirez la demande.
desk-panel-look-again = Aucune donnée n'est communiquée dans les premières minutes qui suivent votre signature. Profitez-en pour demander à un membre d'un comité de vérifier sur un autre appareil : sa page de cette demande montre ce qui a été signé. Si ce n'est pas ce que vous vouliez signer, faites retirer la demande par une personne chargée de la saisie.
desk-stated = Votre déclaration est inscrite au journal
desk-stated-hint = Cette page en montre les conséquences.
desk-clear = Laisser la demande suivre son cours
desk-panel-final = Vous ne pouvez décider qu'une seule fois : cette décision est définitive.
desk-answer-order = Autres fichiers (rarement nécessaires)
desk-answer-hint = Ajoutez le certificat de l'autorité si elle en a envoyé un après l'injonction.
desk-open-answer = Ouvrir les données
desk-find = Rechercher de qui il s'agit
desk-find-hint = La personne qui a la clé du destinataire exécute cette commande, et vous remet le fichier obtenu. Déposez ici ce fichier avec l'injonction : vous pourrez alors la saisir au sujet de la personne trouvée.
desk-found-hint = La recherche a été faite. Demandez le fichier de son résultat à la personne qui a la clé du destinataire. Déposez ici ce fichier avec l'injonction : vous pourrez alors la saisir au sujet de la personne trouvée.
desk-by-recipient = Sur l'appareil du destinataire :
desk-found-files = Le fichier issu de la recherche, et l'injonction avec toutes les pièces jointes
desk-letter = Écrire à l'autorité
desk-letter-kind = Type de courrier
desk-plain-letter = Une lettre
desk-annex = Le formulaire européen (annexe III)
desk-own-language = La langue de l'autorité
desk-write = Rédiger le courrier
desk-letter-text = Texte du courrier
desk-letter-edit-hint = Corrigez le texte si nécessaire et remplissez les blancs (______). Une ligne de === fait de la ligne précédente un titre, et [x] est une case cochée. Vos modifications ne sont pas enregistrées ici : conservez le PDF.
desk-download-pdf = Télécharger en PDF
desk-unprintable = Le PDF ne peut pas afficher ces caractères. Supprimez-les, ou téléchargez-le à nouveau pour imprimer leur code à la place :
desk-sent = Marquer comme envoyé
desk-sent-hint = Le dossier reste dans « À faire », avec son échéance, jusqu'à ce que vous indiquiez que la réponse ou le refus a été envoyé à l'autorité.
desk-answer-due = Répondre à l'autorité au plus tard le
desk-send-answer = Envoyer la réponse
desk-send-answer-hint = Téléchargez la réponse, envoyez-la à l'autorité, puis marquez-la comme envoyée.
desk-enter-again = Saisir à nouveau l'injonction
desk-enter-again-hint = Les membres des comités ont refusé la manière dont cette demande a été saisie, et non l'injonction : il n'y a rien à écrire à l'autorité. Corrigez ce qu'ils contestent, puis déposez à nouveau l'injonction.
desk-voided-hint = Les règles ont changé, des données ont été retirées ou un contrôle manque, et l'autorité attend toujours. La page suivante reprend toute l'injonction et les constats antérieurs. Si cette demande était plus restreinte, restreignez-la à nouveau. Chacun signe ensuite la nouvelle demande.
desk-was-narrowed = La demande antérieure ne couvrait qu'une partie de l'injonction. J'ai vérifié son historique, et n'ai rien choisi ci-dessous qui ait été refusé ou retiré.
desk-done = Marquer comme fait
desk-replace = Demander moins ou corriger
desk-replace-hint = Une nouvelle demande remplace celle-ci, et tout le monde décide à nouveau.
desk-withdraw = Retirer la demande
desk-withdraw-reason = Motif
desk-withdraw-hint = Il figure au journal : ne nommez personne.
desk-back-to-request = Retour au dossier
desk-encrypted-to = Chiffrée pour le certificat de l'autorité :
desk-has-escapes = Le PDF ne peut pas afficher certains caractères et indique leur point de code Unicode.

desk-counts = { $overdue ->
    [0] { $tasks ->
        [one] { $tasks } tâche.
       *[other] { $tasks } tâches.
    }
   *[other] { $tasks ->
        [one] { $tasks } tâche, dont { $overdue } en retard.
       *[other] { $tasks } tâches, dont { $overdue } en retard.
    }
}

desk-missing = { $count ->
    [one] Il manque { $count } information : indiquez-la.
   *[other] Il manque { $count } informations : indiquez-les.
}

desk-no-policy = Elle vient de { $jurisdiction }, dont ce bureau n'a pas les règles.
desk-no-objection = D'après l'injonction elle-même, aucune règle de { $jurisdiction } ne s'y oppose.
desk-objections = Ces règles de { $jurisdiction } demandent votre attention :
desk-found-in = Données trouvées : { $jurisdictions }.
desk-none-in = Aucune donnée : { $jurisdictions }.
desk-unknown-in = Pas de réponse de { $jurisdictions } : il peut y avoir des données là aussi.
desk-only-newest = Cette consultation ne retient que l'adresse la plus récente de chaque compte parmi les ressorts qui acceptent l'injonction.

desk-people-found = { $count ->
    [0] { $subject } ({ $jurisdiction }) : personne n'a été trouvé.
    [1] { $subject } ({ $jurisdiction }) : 1 compte a été trouvé.
   *[other] { $subject } ({ $jurisdiction }) : { $count } comptes ont été trouvés.
}

desk-meant-hint = Plusieurs comptes ont utilisé { $subject }. Si vous ne savez pas lequel est visé, demandez l'heure exacte à l'autorité.

desk-records-from = { $count ->
    [1] 1 donnée, { $first }
   *[other] { $count } données, { $first } – { $last }
}

desk-changed-meanwhile = « { $field } » a été modifié après l'ouverture de cette page : votre saisie « { $value } » n'a pas été enregistrée. Le formulaire montre la valeur enregistrée.
desk-entered-before = { $person } l'a déjà saisie : c'est la même demande.

desk-asked-elsewhere = { $count ->
    [one] { $count } demande ailleurs porte sur les mêmes comptes ou la même injonction.
   *[other] { $count } demandes ailleurs portent sur les mêmes comptes ou la même injonction.
}

desk-you-state = Vous déclarez au sujet de la demande { $reference } ({ $authority }) : « { $fact }. »
desk-panel-clears = En tant que membre du collège des droits fondamentaux, vous laissez la demande { $reference } ({ $authority }) suivre son cours.
desk-panel-refuses = En tant que membre du collège des droits fondamentaux, vous refusez la demande { $reference } ({ $authority }). Votre motif : { $reason }.
desk-call = Appelez { $contact }. N'utilisez jamais un numéro qui figure dans l'injonction : un faussaire y met le sien.

## desk_tables: The texts for enumerated values on an intake desk's pages: kinds of task, and the
## fields of an order with their options.

desk_tables-you-have-decided = Vous avez rendu votre décision
desk_tables-decide-whether-request-goes = Décider si la demande suit son cours
desk_tables-request-now-waits-other = La demande attend maintenant la décision d'autres membres du collège.
desk_tables-read-order-before-answer = Lisez l'injonction avant de répondre aux questions. Si elle ne figure pas sur cette page, demandez à une personne d'un comité de vous la montrer. Chaque membre du collège décide séparément.
desk_tables-option-terms-violation = Oui
desk_tables-option-terms-violation-no = Non
desk_tables-kind-phone = Numéros de téléphone
desk_tables-kind-ip = Adresses IP
desk_tables-no = Non
desk_tables-conflict-possible = Peut-être : le collège des droits fondamentaux en décide
desk_tables-conflict-confirmed = Oui
desk_tables-i-have-checked = J'ai vérifié : aucun de ces cas

## desk_tables, task: The short title of an entry in the clerks' to-do list.

desk_tables-task-transcription = Signer la transcription
desk_tables-task-call-back = Rappeler l'autorité
desk_tables-task-correction = Demander une correction à l'autorité
desk_tables-task-signature = Demander l'injonction signée
desk_tables-task-notification = Informer l'autorité chargée de l'exécution
desk_tables-task-clearance = Demander si l'autorité chargée de l'exécution s'oppose
desk_tables-task-panel = Décision du collège des droits fondamentaux
desk_tables-task-validation = Demander la validation de l'injonction
desk_tables-task-letter = Répondre à l'autorité

## desk_tables, how: The instructions for an entry in the clerks' to-do list, without the contact to
## call.

desk_tables-how-transcription = La personne qui a saisi l'injonction la compare encore une fois à l'original, puis signe. Une autre personne rappelle ensuite l'autorité.
desk_tables-how-call-back = Prenez le numéro dans le registre des autorités. La personne qui appelle ne doit pas être celle qui a saisi la demande. Elle consigne la réponse de l'autorité et la signe.
desk_tables-how-correction = Rédigez la lettre sur cette page. Quand l'injonction corrigée arrive, saisissez-la à la place de cette demande.
desk_tables-how-signature = D'ici là, personne ne peut approuver la demande. Quand l'injonction signée arrive, saisissez-la : elle remplace celle qui n'est pas signée.
desk_tables-how-notification = Envoyez-lui le certificat de l'injonction, puis attestez cet envoi par votre signature.
desk_tables-how-clearance = Les données partent à l'expiration de son délai. Si elle répond avant, deux personnes consignent sa réponse et la signent.
desk_tables-how-panel = Chaque membre du collège décide séparément. La demande n'avance que lorsqu'un nombre suffisant de membres ont décidé.
desk_tables-how-validation = Une autre autorité doit confirmer par sa signature que l'injonction est justifiée. Déposez le fichier qu'elle envoie.
desk_tables-how-letter = Rédigez la lettre sur cette page, et marquez-la comme envoyée après l'envoi.

## desk_tables, field: The labels of an order's fields.

desk_tables-field-forum = État d'émission (par exemple DE)
desk_tables-field-instrument = Type d'injonction
desk_tables-field-legal-basis = Base légale
desk_tables-field-authority = Autorité d'émission
desk_tables-field-officer = Signataire
desk_tables-field-issuer = En quelle qualité elle a été émise
desk_tables-field-validator-kind = En quelle qualité elle a été validée
desk_tables-field-validator-authority = Autorité de validation, selon le registre
desk_tables-field-reference = Référence du dossier
desk_tables-field-offence-code = Infraction
desk_tables-field-offence-label = Les faits en quelques mots
desk_tables-field-offence-maximum-years = Peine maximale en années
desk_tables-field-case-type = Type d'affaire
desk_tables-field-subject-role = Rôle de la personne dans l'affaire
desk_tables-field-terms-violation = Les faits violent-ils vos conditions d'utilisation ?
desk_tables-field-priority = Priorité
desk_tables-field-threat-victim = Qui est en danger de mort
desk_tables-field-threat-statement = En quoi consiste le danger
desk_tables-field-issued-at = Émise le (UTC)
desk_tables-field-valid-from = Valable à partir du (UTC)
desk_tables-field-valid-until = Valable jusqu'au (UTC)
desk_tables-field-scope-subjects = Comptes, numéros et adresses, un par ligne
desk_tables-field-scope-kinds = Quelles données
desk_tables-field-scope-purpose = Finalité
desk_tables-field-scope-last-address = Quelles adresses IP
desk_tables-option-last-address = Seulement la dernière adresse
desk_tables-option-last-address-no = Celles d'une période
desk_tables-field-scope-from = Début de la période (UTC)
desk_tables-field-scope-to = Fin de la période (UTC)
desk_tables-field-law = Texte visé
desk_tables-field-answer-by = Délai fixé par l'injonction (UTC)
desk_tables-field-scope-extent = Comment l'injonction décrit la période
desk_tables-extent-stated = Par un début et une fin, ou pas du tout
desk_tables-extent-to-date = D'une date de début « à ce jour »
desk_tables-extent-all = Toutes les adresses ou tous les numéros conservés
desk_tables-extent-other = Autrement, par exemple « les 30 dernières connexions »

## desk_tables, dual: The clerk's finding on dual criminality: whether the conduct is also an
## offence where the records are kept, and where the provider is established.

desk_tables-dual-where-records-where = Là où sont les données, et chez nous
desk_tables-dual-only-where-records = Seulement là où sont les données
desk_tables-dual-only-where-we-are = Seulement chez nous
desk_tables-dual-nowhere-else = Nulle part ailleurs

## desk_tables, protected: A class of specially protected people.

desk_tables-protected-journalist = Journaliste, ou sa source
desk_tables-protected-lawyer = Avocat ou avocate
desk_tables-protected-member-of-parliament = Membre d'un parlement
desk_tables-protected-refugee = Personne réfugiée ou en demande d'asile
desk_tables-protected-non-governmental = Organisation non gouvernementale ou son personnel

## enrol: The texts of the pages for enrolling passkeys.

enrol-title = Créer vos clés d'accès
enrol-unknown-code = Ce code ne fonctionne pas. Il est utilisable une seule fois, dans les 24 heures : demandez-en un nouveau.
enrol-code = Code d'invitation
enrol-next = Continuer
enrol-first-step-1-4 = Étape 1 sur 4 : créez la clé d'accès avec laquelle vous vous connecterez. Enregistrez-la sur cet ordinateur.
enrol-first-step-2-4 = Étape 2 sur 4 : essayez la clé d'accès avec laquelle vous vous connecterez.
enrol-second-step-3-4 = Étape 3 sur 4 : créez la clé d'accès qui signera vos décisions. Munissez-vous de votre clé de sécurité.
enrol-second-step-4-4 = Étape 4 sur 4 : essayez la clé d'accès qui signera vos décisions.
enrol-begin-one = Saisissez le code de votre invitation. Vous créerez ensuite la clé d'accès avec laquelle vous vous connecterez.
enrol-only-step-1-2 = Étape 1 sur 2 : créez votre clé d'accès. Enregistrez-la sur cet ordinateur.
enrol-only-step-2-2 = Étape 2 sur 2 : essayez votre clé d'accès.
enrol-made-one = Votre clé d'accès est créée. Vous pouvez vous connecter.
enrol-make = Créer la clé d'accès
enrol-try-it = Essayer
enrol-made = Vos clés d'accès sont créées. La seconde comptera dès que les fichiers de confiance la mentionneront.
enrol-send = Envoyez cette ligne à la personne qui tient le fichier de confiance de votre organisation :
enrol-compare = Elle l'exécute et vous appelle. Comparez au téléphone ces chiffres et ces lettres :
enrol-wait = S'ils sont identiques, votre clé d'accès est inscrite. On vous dira à partir de quand elle compte.
enrol-sign-in = Se connecter

## enrolment: Why a new passkey cannot be enrolled.

enrolment-no-key = Votre navigateur ou gestionnaire de mots de passe n'a pas transmis la clé publique. Mettez-le à jour, ou enregistrez la clé d'accès ailleurs.
enrolment-other-key = Le type de cette clé d'accès n'est pas pris en charge. Utilisez un appareil ou un gestionnaire de mots de passe qui propose ES256, EdDSA ou RS256.
enrolment-not-verified = Cette clé d'accès n'a pas vérifié votre identité. Protégez-la par un code PIN ou une empreinte digitale, puis créez-la à nouveau.
enrolment-not-present = Cette clé d'accès a signé sans vous demander de confirmation. Réglez-la pour qu'elle la demande à chaque fois, puis créez-la à nouveau.
enrolment-address = Cette clé d'accès a signé pour une autre adresse que celle de la console. Ouvrez la console à l'adresse de votre invitation, puis recommencez.
enrolment-framed = Votre navigateur indique que cette page est intégrée dans une autre. Ouvrez la console dans son propre onglet, puis créez à nouveau la clé d'accès.
enrolment-signature = La signature d'essai ne correspond pas à la nouvelle clé d'accès ou à cette page. Créez-la à nouveau, puis choisissez la même pour l'essai.
enrolment-malformed = Votre appareil ou gestionnaire de mots de passe a répondu sous une forme non conforme à la norme des clés d'accès. Mettez-le à jour, ou enregistrez la clé d'accès ailleurs.

## erasure: The texts for the pages that erase a user's records, and for the letter to the user.

erasure-erasure = Effacement
erasure-title = Effacer les données d'un utilisateur
erasure-intro = Utilisez cette page lorsqu'un utilisateur demande l'effacement. Vous verrez où il a des données avant tout effacement.
erasure-account = Identifiant du compte
erasure-account-hint = L'identifiant sous lequel votre service enregistre le compte. Ne saisissez pas de numéro de téléphone.
erasure-account-error = Saisissez l'identifiant du compte
erasure-is-number = Saisissez l'identifiant du compte, et non un numéro de téléphone ou une adresse IP
erasure-verified = Auteur de la demande
erasure-is-owner = J'ai vérifié que le demandeur est titulaire de ce compte
erasure-verified-error = Confirmez que la personne est titulaire du compte
erasure-language = Langue du courrier à l'utilisateur
erasure-effect = C'est irréversible. Les données protégées par une conservation, une demande en cours ou une obligation légale seront effacées à la fin de cette protection.
erasure-found-in = A des données en
erasure-empty-in = N'a pas de données en
erasure-unknown-in = Vérification impossible en
erasure-nowhere = Aucune donnée n'a été trouvée. Vérifiez l'identifiant avant de signer.
erasure-done = La demande est traitée
erasure-done-hint = Téléchargez le courrier maintenant et imprimez cette page pour votre dossier. Ni l'un ni l'autre n'est conservé.
erasure-partly = L'effacement n'est pas terminé. Relancez-le plus tard. Il a échoué en :
erasure-erased = Effacées
erasure-owed = Gardées par obligation légale
erasure-held = Gardées pour une conservation ou une demande
erasure-receipts = Reçus dans le journal d'audit
erasure-secret = Une conservation ou une demande en cours protège certaines données. Le courrier ne le révèle pas. N'en informez l'utilisateur que si vous êtes sûr d'en avoir le droit.
erasure-letter = Courrier à l'utilisateur
erasure-addressee = Au titulaire du compte
erasure-subject = Votre demande d'effacement
erasure-letter-erased = Nous avons donné suite à votre demande fondée sur l'article 17 du règlement général sur la protection des données (RGPD). Nous avons effacé les numéros de téléphone et les adresses IP journalisés pour votre compte, à l'exception de ceux que nous serions tenus de conserver.
erasure-letter-kept = Si la loi nous impose de conserver une donnée, ou si elle est nécessaire à l'exercice de droits en justice (article 17, paragraphe 3, du RGPD), elle reste chiffrée et sera effacée automatiquement dès que ce motif aura disparu. Nous donnons cette information à toute personne qui demande un effacement.
erasure-letter-rights = Vous avez le droit d'introduire une réclamation auprès d'une autorité de contrôle et de former un recours juridictionnel (articles 77 et 79 du RGPD).

## errors: Why a service refused a call, or why a file or a field cannot be read.

errors-server-does-not-accept = Le serveur ne l'accepte pas. Si vous n'en voyez pas la raison, montrez les détails techniques à l'exploitant de la console.
errors-colon =  :
errors-only-search-result = Ceci est le résultat d'une recherche : déposez l'injonction avec lui.
errors-empty-file = Le fichier est vide.

## errors, explain read error: Explains why a file cannot be read as an order.

errors-read-error-too-long = Le fichier est trop volumineux pour une injonction.
errors-read-error-other-kind = Le fichier n'est pas une injonction de production ou de conservation.
errors-read-error-field = Une partie du fichier manque ou n'est pas valide.
errors-read-error-other = Le fichier est endommagé, ou son format est inconnu de ce programme.

## errors, field advice: Says what to enter into a field of the order form whose value is not valid.

errors-field-advice-scope-subjects = Répondez à la question sur cette ligne en haut de la page.
errors-field-advice-instant = Saisissez une date et une heure valides.
errors-field-advice-choice = Choisissez l'une des options.
errors-field-advice-offence-maximum-years = Saisissez un nombre entier, par exemple 5. Laissez le champ vide si l'injonction n'en indique pas.
errors-field-advice-forum = Saisissez le code d'un État en deux majuscules, par exemple DE.
errors-order-not-accepted = L'injonction ne peut pas être acceptée en raison du champ « { $field } ».
errors-field-advice-other = Utilisez jusqu'à 64 minuscules, chiffres et traits d'union, sans espace ni accent.

## facts: The facts that a person can state about a request, on a button and in the signing prompt.

facts-confirmed = L'autorité a confirmé l'injonction par téléphone
facts-denied = L'autorité n'a pas confirmé l'injonction
facts-notified = L'autorité chargée de l'exécution a été informée
facts-cleared = L'autorité chargée de l'exécution n'a pas d'objection
facts-objected = L'autorité chargée de l'exécution a des objections
facts-validated = Une autre autorité a validé l'injonction
facts-validated-on-paper = J'ai lu la validation sur papier, et l'autorité qui l'a émise me l'a confirmée par téléphone
facts-annulled = Une juridiction a annulé l'injonction
facts-notice-settled = La personne a été informée, ou peut l'être
facts-transcribed = Ce qui a été saisi est conforme à l'original
facts-compared = J'ai comparé les cibles et la période à l'original, et elles sont conformes
facts-withdrawn = L'autorité a retiré l'injonction
facts-reinstated = L'injonction n'a finalement pas pris fin

## forms: The texts that several of the office's pages share.

forms-problem = Il y a un problème
forms-back = Retour
forms-continue = Continuer
forms-jurisdiction = Juridiction
forms-no-passkey = Vous n'avez pas de clé d'accès pour signer. Demandez une invitation à votre opérateur.

## found: The result of a search.

found-other-users = Seules les meilleures correspondances avec le port et l'heure sont comptées. Comptes ayant utilisé l'adresse : { $all }. Dont avec d'autres ports : { $other }.
found-choose = Rien n'a été saisi. Le résultat est « Non attribué », et la réponse se trouve sur la page du dossier. Pour demander tout de même les données d'un compte, revenez à l'injonction et choisissez-le.
found-nobody-selected = Rien n'a été saisi ici. Vous n'avez sélectionné aucun compte, ni aucun numéro ou adresse pour lequel quelqu'un a été trouvé ici.
found-not-attributed = { $subject } n'est pas attribué : si vous ne choisissez aucun compte, aucune donnée n'est ouverte à ce titre.
found-left-out = La demande omet { $subject }, car vous n'avez choisi aucun compte. Son résultat est « Non attribué ».
found-rivals = Ces comptes ne correspondent à { $subject } que par des données stockées après l'injonction, ou peut-être falsifiées. Ils sont omis si vous ne les choisissez pas.
found-new-search = L'injonction a été modifiée et exige une nouvelle recherche. Ouvrez-la de nouveau.
found-outranked = { $subject } : les comptes trouvés dans la juridiction { $place } sont omis, car une autre juridiction a une meilleure correspondance.
found-pending = La recherche dans la juridiction { $place } peut donner une meilleure correspondance. Une fois approuvée, lancez-la sur la page du dossier. Si elle ne peut pas aboutir, retirez-la.
found-failed = La recherche dans la juridiction { $place } a été refusée, n'a pas été saisie ou n'a pas abouti. Un compte peut y correspondre mieux. Les examinateurs en sont informés, et la lettre l'indique.
found-needs-time = { $address } n'a ni heure ni période. Ajoutez la date et l'heure sur sa ligne, ou indiquez la période de l'injonction. Des heures espacées de plus d'une heure exigent aussi une période.

## holds: The texts for the pages about holds.

holds-holds = Conservations
holds-hold = Conservation
holds-intro = Une conservation protège des données contre l'effacement. Elle ne divulgue rien.
holds-none = Aucune conservation ne correspond.
holds-more = Seules les conservations les plus récentes sont affichées. Lancez une recherche pour les autres.
holds-search-label = Référence ou autorité
holds-search = Rechercher
holds-state = État
holds-asked-by = Demandée par
holds-basis = Base légale et référence
holds-ends = Prend fin
holds-officer = Signée par l'agent
holds-unsigned = Aucun agent n'a signé cette demande avec une clé. Elle a été saisie d'après le courrier de l'autorité.
holds-moderation = Dossier de modération
holds-entered-by = Saisie par
holds-received = Reçue
holds-account-count = Nombre de comptes
holds-extensions = Prolongations utilisées
holds-persons = Accords nécessaires pour la lancer
holds-decisions = Décisions signées
holds-decision = Décision
holds-reviewer = Membre du comité
holds-your-decision = Votre décision
holds-no-decision = Vous n'avez rien à signer pour le moment.
holds-agree = Accepter la conservation
holds-refuse = Refuser la conservation
holds-extend = Prolonger la conservation
holds-release = Lever la conservation
holds-agree-effect = Dès qu'assez de membres ont donné leur accord, les données restent protégées contre l'effacement jusqu'à la date ci-dessous. Personne ne peut les lire pour autant.
holds-refuse-effect = Une conservation refusée ne protège plus les données. Elles sont effacées si leur utilisateur l'a demandé, ou au terme de leur durée de conservation normale.
holds-extend-effect = Ne prolongez une conservation que si l'autorité l'a demandé. Dès qu'assez de membres ont signé, elle dure jusqu'à la date ci-dessous.
holds-release-effect = Dès que les deux comités ont signé, les données que seule cette conservation retenait sont effacées. C'est irréversible.
holds-decided = Votre décision est enregistrée
holds-decided-hint = L'état ci-dessous indique si d'autres membres doivent encore signer.
holds-to-decide = Statuer sur une conservation
holds-to-join = Un autre membre a signé pour prolonger ou lever une conservation
holds-unagreed = Relancer les comités : la conservation attend encore leur décision
holds-ending = Une conservation prend bientôt fin
holds-ending-hint = Cette conservation prend bientôt fin. Si l'autorité a encore besoin des données, elle doit envoyer une injonction de production ou demander une prolongation. Les membres des comités signent la prolongation sur leur propre page.
holds-by-reviewers = Seuls les membres des comités peuvent prolonger ou lever une conservation. Prévenez-les si l'autorité le demande.
holds-production = Injonction de production
holds-production-files = L'injonction de production, avec toutes ses pièces
holds-production-hint = Une fois saisie, l'injonction est liée à cette conservation.
holds-see-request = Voir la demande liée
holds-see-hold = Voir la conservation
holds-see-holds = Voir toutes les conservations
holds-entered-order = Ou lier une demande déjà saisie
holds-entered-order-hint = Ces demandes portent sur les mêmes comptes.
holds-choose-request = Choisissez une demande
holds-link = Lier la demande
holds-linked = La demande est liée à la conservation
holds-not-linked = La demande n'a pas pu être liée à la conservation. Vérifiez qu'elles visent les mêmes comptes, puis liez-la depuis la page de la conservation.
holds-cancel = Annuler la conservation
holds-cancel-hint = Annulez une conservation saisie par erreur ou retirée par l'autorité.
holds-cancelled = La conservation est annulée
holds-for-authority = Saisir la demande d'une autorité
holds-for-moderation = Conserver des données pour un dossier de modération
holds-accounts = Identifiants des comptes
holds-accounts-hint = Un par ligne. Ne saisissez ni numéro de téléphone ni adresse IP.
holds-accounts-error = Saisissez de 1 à 256 identifiants de compte
holds-case-hint = La référence de votre propre dossier, sans données personnelles.
holds-case-error = Saisissez la référence du dossier de modération
holds-own-basis = Fondement
holds-own-basis-hint = Par exemple : conditions d'utilisation, article 4.
holds-basis-error = Saisissez le fondement de la conservation
holds-waiting = En attente des comités
holds-waiting-means = Les données sont gardées jusqu'à la décision des comités. Aucune lettre ne confirme la conservation d'ici là.
holds-active = En vigueur
holds-extended = Prolongée
holds-active-means = Les données sont protégées contre l'effacement.
holds-with-order = Injonction de production saisie
holds-released = Levée
holds-refused = Refusée
holds-no-records = Aucune donnée
holds-withdrawn = Annulée
holds-expired = Expirée
holds-ended-means = Cette conservation ne protège aucune donnée.
holds-for-reviewers = Membres des comités

## judgement

judgement-order = L'injonction
judgement-person = Les droits de la personne
judgement-request = Cette demande
judgement-genuine = L'injonction est-elle authentique et légale ?
judgement-rights = L'injonction respecte-t-elle les droits de la personne ?
judgement-matches = Cette demande correspond-elle à l'original, et se limite-t-elle au nécessaire ?
judgement-stands = Cette demande correspond-elle à l'original en se limitant au nécessaire, et maintenez-vous votre appréciation de l'injonction ?
judgement-compare = Comparez chaque compte, numéro et adresse avec l'original, caractère par caractère. Comparez ensuite la période.
judgement-finding = Constat
judgement-finding-sender = Il n'est pas vérifié que l'expéditeur du courriel est cette autorité.
judgement-finding-unread = Un message non lu peut corriger ou retirer l'injonction.
judgement-finding-owner = Un compte portant l'un de ces identifiants a été supprimé : les données peuvent être celles d'une autre personne.
judgement-finding-number = Un compte a peut-être abandonné ou remplacé son numéro de téléphone.
judgement-finding-unknown = Une vérification n'a pas été possible, et certains faits de cette page sont donc inconnus.
judgement-finding-rule = Une règle n'est pas satisfaite.
judgement-single-panel = Ce dossier a été soumis au collège des droits fondamentaux : chaque critère exige donc sa propre réponse.
judgement-single-emergency = Il s'agit d'une urgence. Les faussaires misent sur la hâte : chaque critère exige donc sa propre réponse.
judgement-has-quorum = Votre comité a déjà assez d'approbations. Vous pouvez encore décider, mais ce n'est pas nécessaire.
judgement-earlier = Vous avez déjà apprécié cette injonction, qui n'a pas changé. Vous avez approuvé :
judgement-judged = appréciation déjà donnée
judgement-new-people = Une recherche a trouvé les personnes visées par cette demande : examinez aussi leurs droits.
judgement-authority-cases = Tous les dossiers de cette autorité
judgement-statements = Déclarations signées
judgement-state = État d'émission
judgement-clerk = Constats de la personne qui a saisi la demande
judgement-dual = Les faits sont aussi une infraction là où sont les données et là où nous sommes.
judgement-no-conflict = Le droit d'aucun autre État n'interdit la communication.
judgement-unprotected = Aucune protection particulière de la personne n'est connue.
judgement-kinds = L'injonction demande
judgement-other-targets = Dans l'injonction, mais pas dans cette demande
judgement-refuse = Refuser cette demande
judgement-sign = Approuver et signer
judgement-despite = { $finding } La demande peut-elle suivre son cours malgré cela ?

## layout: The texts of the layout around every page, and of the error page.

layout-skip = Aller au contenu
layout-signed-in = Session ouverte :
layout-sign-out = Se déconnecter
layout-languages = Langue
layout-send-again = Envoyer à nouveau
layout-home = Retour à la page principale
layout-printed = Imprimé pour { $person }. État au { $at }.

## limits: The limit that a rule found exceeded.

limits-validity = L'injonction est valable du { $from } au { $until }.
limits-period-length = Elle couvre { $length }, et nos propres règles fixent la limite à { $limit }.
limits-accounts = Cela concerne { $count } comptes, et nos propres règles fixent la limite à { $limit }.
limits-cap-too-high = La demande permet { $cap } enregistrements, et les règles en permettent de 1 à { $limit }.
limits-selection = { $selected } enregistrements ont été trouvés, et la limite de la demande est de { $cap }.
limits-threshold = La peine maximale, en années, doit être d'au moins { $years }.
limits-secrecy = Nos propres règles fixent la limite à { $days } jours.
limits-wait = L'arrivée indiquée est le { $arrival }, et l'attente prend donc fin le { $end }.
limits-validation = Le délai est de { $hours } heures après la réception.
limits-minutes = minutes
limits-hours = heures
limits-days = jours
limits-decimal-separator = ,

## advice: What a clerk can do about a field that a rule refuses.

advice-compare = Comparez avec l'original. S'ils concordent, demandez une injonction rectifiée à l'autorité.
advice-ask = Si l'original ne le dit pas, interrogez l'autorité. Ne devinez pas.
advice-final = Vérifiez sur l'original. Si c'est exact, l'autorité reçoit un refus une fois l'injonction saisie.
advice-no-victim-exception = Pour ce type d'injonction, les règles ne font aucune exception pour une urgence concernant une victime, telle qu'une personne disparue. Leurs exigences sur l'infraction et le manquement aux conditions d'utilisation s'appliquent. N'inventez rien. Si l'injonction ne peut pas y satisfaire, appelez l'autorité maintenant.
advice-no-victim-exception-abroad = Une autre juridiction concernée par cette injonction ne fait aucune exception pour une urgence concernant une victime. Les exigences sur l'infraction et le manquement aux conditions d'utilisation s'y appliquent. N'inventez rien. Si l'injonction ne peut pas y satisfaire, appelez l'autorité maintenant.
advice-authority = Vérifiez que c'est la bonne. Si oui, faites examiner si le registre et les règles doivent l'admettre.
advice-issuer = Une autorité aux pouvoirs plus étendus, comme un tribunal, doit émettre ou valider cette injonction. Demandez-le, sauf si l'original l'indique déjà.
advice-assistance = L'autorité doit recourir à l'entraide judiciaire. Le refus le lui indique.
advice-instrument = Ces données exigent un autre type d'injonction. Demandez-le à l'autorité, ou ne saisissez que les données que ce type permet.
advice-less = Ouvrez « Demander moins que l'injonction » lors de la saisie, ou priez l'autorité de la restreindre.
advice-period = Demandez à l'autorité d'indiquer une période.
advice-time = Vérifiez la date et le fuseau horaire. S'ils sont exacts, demandez une injonction rectifiée à l'autorité.
advice-law = Vérifiez ce choix et le type d'injonction. S'ils sont exacts, demandez à l'autorité quel texte permet cette injonction.
advice-future = Si l'injonction dit « à ce jour », choisissez cette option et laissez la fin vide. Sinon, vérifiez le fuseau horaire ou ne saisissez que la période écoulée.
advice-account = Demandez à l'autorité de désigner le compte.

## question: A letter with questions about an order that has not been entered.

question-title = Interroger l'autorité
question-intro = Supprimez les questions auxquelles l'original répond. L'injonction reste sur votre liste, et son délai court. Une question ne préserve aucune donnée.
question-reference = Quel est votre numéro de dossier ?
question-offence = Sur quelle infraction enquêtez-vous, et quels faits sont reprochés ?
question-period = Nous pouvons sélectionner les données d'une période ou la dernière adresse IP d'un compte. Sur quelle période porte votre injonction, ou la dernière adresse suffit-elle ?
question-date = Une date associée à une adresse IP peut se lire en commençant par le jour ou par le mois. Quelle date visez-vous ? Veuillez écrire le mois en toutes lettres.
question-earlier-numbers = Une injonction sans période n'obtient que le numéro actuel, et un compte fermé ou banni n'en a pas. Avez-vous aussi besoin des anciens numéros, et pour quelle période ?

## mailed_file: The texts for files that arrive by e-mail.

mailed_file-encrypted = Ce fichier est chiffré. Ouvrez-le avec le logiciel de messagerie qui détient la clé, et enregistrez son contenu.
mailed_file-struck-out = BARRÉ :{" "}
mailed_file-hidden = MASQUÉ :{" "}
mailed_file-lost-format = Des ratures ou les numéros d'une liste peuvent manquer dans ce texte. Téléchargez l'e-mail, et lisez-le dans un logiciel de messagerie.
mailed_file-not-opened = Ce fichier n'a pas pu être ouvert, et les fichiers qu'il peut contenir ne sont donc pas affichés. Rechargez la page, ou téléchargez le fichier pour le lire.
mailed_file-page = Télécopie, page
mailed_file-damaged-page = Cette page est endommagée, et certaines parties manquent ou sont fausses. Si elles comptent, demandez une nouvelle copie à l'expéditeur.
mailed_file-unreadable-page = Cette page ne peut pas être affichée. Téléchargez le fichier pour la lire, et vérifiez qu'aucune page suivante ne manque.

## moments: Dates, and the time that is left until a deadline.

moments-minutes = { $count ->
    [one] { $count } minute
   *[other] { $count } minutes
}

moments-hours = { $count ->
    [one] { $count } heure
   *[other] { $count } heures
}

moments-days = { $count ->
    [one] { $count } jour
   *[other] { $count } jours
}

moments-due-in = dans { $length }
moments-overdue-by = en retard de { $length }
moments-month-jan = janv.
moments-month-feb = févr.
moments-month-mar = mars
moments-month-apr = avril
moments-month-may = mai
moments-month-jun = juin
moments-month-jul = juil.
moments-month-aug = août
moments-month-sep = sept.
moments-month-oct = oct.
moments-month-nov = nov.
moments-month-dec = déc.

## offences: The names of offences. English pages show the code from the order instead.

offences-apostasy = apostasie
offences-attack-on-information-systems = attaque contre des systèmes d'information
offences-child-sexual-abuse = abus sexuels sur des enfants
offences-criticism-of-the-government = critique du gouvernement
offences-defamation = diffamation
offences-defamation-of-the-state = diffamation de l'État
offences-fraud = escroquerie
offences-fraud-of-non-cash-payment = fraude aux moyens de paiement autres que les espèces
offences-incitement = provocation à la haine ou à une infraction
offences-insult = injure
offences-insulting-the-state = outrage à l'État
offences-malicious-communication = communication malveillante
offences-other = autre infraction
offences-press-offence = délit de presse
offences-rumours = diffusion de rumeurs
offences-seditious-speech = propos séditieux
offences-terrorist-offence = infraction terroriste
offences-unlicensed-assembly = rassemblement non autorisé

## order_case: The texts for the page that shows all requests of an order.

order_case-title = Ouvrir le dossier
order_case-ready-title = Prêt pour la réponse
order_case-unmentioned = L'autorité n'est informée de cette partie qu'après la vérification du chef de file
order_case-ready-meaning = Chaque identifiant a son résultat. Une seule lettre répond à toute l'injonction.
order_case-open-title = En cours de traitement
order_case-open-meaning = Certaines parties ne sont pas terminées. Vous pouvez envoyer les autres dans une réponse partielle.
order_case-only-a-part = Chaque fichier ZIP ne couvre qu'une partie de l'injonction. La réponse ci-dessus la couvre en entier.
order_case-parts = Parties
order_case-part = Partie
order_case-search-in = Recherche en { $jurisdiction }
order_case-records-in = Données en { $jurisdiction }
order_case-targets = Ce que dira la lettre
order_case-target = Identifiant
order_case-opened = Résultat des données ouvertes
order_case-not-entered = Certains identifiants ne sont couverts par aucune demande. Saisissez l'injonction pour eux, sinon la lettre dira qu'ils n'ont pas été recherchés.
order_case-download = Télécharger la réponse
order_case-download-partial = Télécharger une réponse partielle
order_case-annex-iii = Si une partie d'une injonction européenne est refusée, l'autorité a aussi besoin du formulaire de l'annexe III. Une réponse envoyée par courriel le contient. Sinon, choisissez cette partie et rédigez-y le formulaire.

## overview: The texts of the overview of unanswered orders.

overview-title = Vue d'ensemble
overview-intro = Ces injonctions n'ont pas encore reçu de réponse. Chacune est comptée selon son délai légal ou, s'il faut d'abord lire un courriel, selon le délai de lecture. Choisissez un nombre pour voir ses dossiers.
overview-by-step = Par prochaine étape
overview-by-clerk = Par responsable
overview-overdue = En retard
overview-within-a-day = Sous 24 heures
overview-later = Plus tard
overview-total = Total
overview-all = Toutes les injonctions sans réponse
overview-unsorted = Courriels non triés d'expéditeurs inconnus
overview-at-the-vaults = En attente dans les coffres
overview-unknown-clerk = Inconnu pour le moment
overview-chosen = Dossiers sélectionnés
overview-none = Il ne reste aucun dossier ici.
overview-more = Les coffres contiennent plus de demandes qu'il n'est possible d'en lire à la fois. Certaines prochaines étapes sont donc incertaines, et des injonctions saisies ailleurs peuvent manquer.
overview-missing = Pas de réponse de { $jurisdictions } pour le moment. Les prochaines étapes des dossiers concernés sont incertaines, et des injonctions saisies ailleurs peuvent manquer.

## page_errors: The texts of the error pages, which explain each error and how to recover from it.

page_errors-refused = Cela n'a pas abouti
page_errors-away-title = Pas de réponse pour le moment
page_errors-away-advice = Le serveur de votre organisation ne répond pas. Rien n'a été décidé. Réessayez dans une minute.
page_errors-expired-title = Cette page a expiré
page_errors-expired-advice = Elle est restée ouverte plus de dix minutes, ou a déjà servi. Rien n'a été fait. Recommencez.
page_errors-ended-title = Cette page a expiré
page_errors-ended-advice = Elle n'a pas servi depuis une demi-heure. Rien n'a été fait. Fermez cet onglet, puis recommencez avec l'icône Bailiwick ou « bailiwick review look ».
page_errors-not-verified-title = Votre clé n'a pas vérifié votre identité
page_errors-not-verified-advice = Rien n'a été fait. Protégez la clé par un code PIN ou une empreinte digitale, puis signez à nouveau.
page_errors-not-verified-signature-does-title = La signature n'est pas valable
page_errors-not-verified-signature-does-advice = Rien n'a été fait. Recommencez depuis la page de cette console. Si cela se reproduit, appelez-nous.
page_errors-unknown-passkey-title = Clé d'accès inconnue
page_errors-unknown-passkey-advice = Cette clé d'accès n'est pas inscrite pour cet usage. Si vous en avez deux, utilisez l'autre.
page_errors-not-found-title = Page introuvable
page_errors-not-found-advice = L'adresse est peut-être erronée, ou le dossier ne relève pas de votre organisation.
page_errors-malformed-title = Formulaire illisible
page_errors-malformed-advice = Rien n'a été fait. Rechargez la page, puis recommencez.
page_errors-no-validator-title = Ce n'est pas l'identifiant d'une autorité
page_errors-no-validator-advice = Rien n'a été fait. Cherchez l'autorité de validation dans le registre, et saisissez son identifiant.
page_errors-no-validation-title = Pas de validation dans ce fichier
page_errors-no-validation-advice = Rien n'a été fait. Demandez à l'autorité de validation le fichier qu'elle a signé.
page_errors-too-large-title = Fichiers trop volumineux
page_errors-too-large-advice = Ensemble, ils ne peuvent dépasser 32 Mo. Rien n'a été conservé. Déposez l'injonction seule, ou demandez un scan plus léger à l'autorité.
page_errors-too-many-files-title = Fichiers trop nombreux
page_errors-too-many-files-advice = Une injonction peut compter jusqu'à 64 fichiers. Rien n'a été conservé. Réunissez les pages d'un scan dans un seul PDF, et déposez à nouveau les fichiers.
page_errors-foreign-title = Envoi d'une autre page
page_errors-foreign-advice = Rien n'a été fait. Ouvrez la console à sa propre adresse. Si vous ne vous y attendiez pas, appelez-nous.
page_errors-other-name-title = Autre adresse
page_errors-other-name-advice = Cette console ne répond qu'à sa propre adresse :
page_errors-not-allowed-title = Vous n'avez pas accès
page_errors-not-allowed-advice = Votre session est ouverte, mais votre organisation ne vous a pas attribué le rôle requis pour cette page. Si vous venez d'arriver, demandez votre inscription dans le fichier de confiance.
page_errors-unconfirmed-title = Signé, mais pas encore confirmé
page_errors-unconfirmed-advice = Le serveur de votre organisation n'a pas répondu. Envoyez à nouveau la même signature : elle ne compte qu'une fois. Ne signez pas une seconde fois.

## passkey: The messages that the page's script shows about passkeys, mostly for errors in the
## browser.

passkey-cancelled = Rien n'a été fait : vous avez annulé, ou le délai est dépassé. Réessayez.
passkey-address = Les clés d'accès ne fonctionnent pas à cette adresse. Ouvrez la console à son adresse habituelle.
passkey-unable = Ce navigateur ne prend pas en charge les clés d'accès. Utilisez-en un récent.
passkey-failed = Cela n'a pas fonctionné. Réessayez, ou appelez-nous.
passkey-script = Les scripts sont désactivés dans votre navigateur. Les clés d'accès en ont besoin.
passkey-development = Signer avec la clé d'accès de développement

## queue: The texts of the reviewer's queue.

queue-title = Dossiers qui attendent votre décision
queue-title-all = Tous les dossiers ouverts
queue-next = Prochain dossier
queue-open = Ouvrir le dossier
queue-emergency = Urgence vitale
queue-mine = À décider
queue-all = Dossiers ouverts
queue-due = Échéance
queue-case = Autorité et référence
queue-wanted = Données demandées
queue-more = Dossiers suivants
queue-none = Aucun dossier n'est ouvert.
queue-none-own = Aucun dossier n'attend votre décision.
queue-missing = Pas de réponse de { $jurisdictions } pour le moment : les dossiers correspondants manquent dans cette liste.

queue-counts = { $overdue ->
    [0] { $open ->
        [one] { $open } dossier ouvert.
       *[other] { $open } dossiers ouverts.
    }
   *[other] { $open ->
        [one] { $open } dossier ouvert, dont { $overdue } en retard.
       *[other] { $open } dossiers ouverts, dont { $overdue } en retard.
    }
}

queue-records = { $count ->
    [one] { $count } donnée
   *[other] { $count } données
}

## reasons: The explanations of why a rule does not pass.

reasons-look-alike-authority = L'autorité porte presque le même nom qu'une autorité admise, mais c'en est une autre.
reasons-authority-not-listed = L'autorité ne figure pas sur la liste des autorités admises.
reasons-other-authority-named = L'injonction désigne une autre autorité.
reasons-authority-not-registered = L'autorité ne figure pas dans notre registre.
reasons-other-authority-registered = L'inscription au registre concerne une autre autorité.
reasons-authority-not-confirmed = L'inscription de l'autorité au registre de cette juridiction n'est pas en vigueur.
reasons-authority-inactive = L'autorité n'est pas encore admise, ou ne l'est plus.
reasons-authority-without-key = Le registre ne contient aucune clé de cette autorité.
reasons-order-unsigned = L'injonction n'est pas signée. Elle ne peut donc pas être approuvée.
reasons-officer-not-registered = La personne qui a signé ne figure pas dans notre registre.
reasons-other-officer-registered = L'inscription au registre concerne une autre personne.
reasons-officer-of-other-authority = La personne qui a signé appartient à une autre autorité.
reasons-officer-inactive = La personne qui a signé n'est pas encore habilitée, ou ne l'est plus.
reasons-other-key-signed = L'injonction est signée avec une autre clé que celle de la personne désignée.
reasons-emergency-unsigned = En cas d'urgence, la personne désignée doit signer elle-même l'injonction. Elle ne l'a pas fait.
reasons-seal-not-accepted = L'injonction ne porte que le cachet de l'autorité. Les règles exigent la signature de la personne désignée.
reasons-sealed-files-to-compare = Le cachet de l'autorité porte sur les fichiers joints. L'injonction dit-elle la même chose ?
reasons-seal-may-be-revoked = Le cachet de l'autorité porte sur les fichiers joints. L'injonction dit-elle la même chose ? On ne sait pas si le cachet a été révoqué.
reasons-call-back-not-accepted = L'injonction a été saisie d'après son original, et les règles n'admettent pas de rappel dans ce cas.
reasons-transcription-unsigned = La personne qui a saisi l'injonction n'a pas signé la transcription.
reasons-transcription-to-compare = L'injonction a été saisie à la main, et l'autorité l'a confirmée lors d'un rappel. Est-elle conforme à l'original ?
reasons-validator-not-called-back = L'autorité de validation n'a pas confirmé l'injonction lors d'un rappel.
reasons-receipt-unknown = La date de réception n'est pas connue.
reasons-arrival-shortens-wait = Selon la personne qui l'a saisie, l'injonction est arrivée avant sa saisie, ce qui réduit le temps d'attente accordé à l'autorité chargée de l'exécution. Vérifiez cette date sur l'original.
reasons-policy-not-in-force-at-receipt = Les règles n'étaient pas encore en vigueur à la réception.
reasons-instrument-unknown = Les règles de cet État ne connaissent pas ce type d'injonction.
reasons-instrument-not-for-category = Ce type d'injonction ne permet pas de demander ces données.
reasons-issuer-in-other-role = Selon le registre, l'autorité agit en une autre qualité.
reasons-authority-not-competent = L'autorité n'est pas compétente pour ces données.
reasons-subject-access-by-authority = Seul le service interne du fournisseur peut transmettre la demande d'accès d'un utilisateur.
reasons-office-with-other-instrument = Le service interne du fournisseur ne peut transmettre que les demandes d'accès des utilisateurs.
reasons-not-a-drill = Un exercice exige l'autorité et le type d'injonction réservés aux exercices, et ne peut porter que sur des comptes fictifs.
reasons-not-a-drill-account = Un exercice ne peut porter que sur un compte qu'il a lui-même inventé.
reasons-issuer-not-allowed = L'auteur de l'injonction n'a pas le droit de demander ces données.
reasons-validator-missing = Aucune autorité compétente n'a validé l'injonction.
reasons-validator-not-allowed = L'autorité qui a validé l'injonction n'a pas elle-même le droit de demander ces données.
reasons-validator-not-verified = La signature de l'autorité de validation n'a pas été vérifiée.
reasons-documents-missing = Aucun document n'est joint.
reasons-documents-differ = Les documents joints ne sont pas ceux que l'injonction désigne, ou ont été modifiés.
reasons-signed-outside-certificate = Le certificat de signature n'était pas valable à la date de la signature.
reasons-signed-before-issue = L'injonction a été signée avant la date à laquelle elle a été émise.
reasons-order-not-valid-yet = L'injonction n'est pas encore valable.
reasons-order-expired = L'injonction n'est plus valable.
reasons-legal-basis-missing = La base légale n'est pas indiquée.
reasons-other-legal-basis = L'injonction cite une autre base légale.
reasons-legal-basis-unknown = Ce type d'injonction ne repose pas sur la base légale citée.
reasons-reference-missing = La référence de l'affaire n'est pas indiquée.
reasons-other-reference = L'injonction porte une autre référence.
reasons-offence-missing = L'infraction n'est pas indiquée.
reasons-conduct-not-described = Les faits ne sont pas décrits.
reasons-earlier-not-looked-up = Personne n'a recherché de demandes antérieures.
reasons-answered-before = La même autorité a déjà fait la même demande dans la même affaire. Cette demande est encore en cours, ou ses données ont été remises au destinataire.
reasons-order-ended = Cette injonction a été retirée, annulée, contestée ou n'a pas été validée à temps. Si cela a été déclaré par erreur, deux personnes peuvent le révoquer. L'une d'elles doit siéger au comité juridique.
reasons-other-order-ended = Depuis l'émission de cette injonction, une injonction de la même affaire a été retirée, annulée, contestée ou n'a pas été validée à temps. Vérifiez qu'il s'agit d'une autre injonction, ou d'une partie non contestée, et qu'elle est toujours en vigueur.
reasons-ending-cleared = Depuis l'émission de cette injonction, une injonction de la même affaire a été retirée, annulée, contestée ou n'a pas été validée à temps. Le collège des droits fondamentaux a laissé celle-ci suivre son cours. Vérifiez qu'elle est toujours en vigueur.
reasons-ended-after-entry = Une injonction de la même affaire a pris fin, et le collège des droits fondamentaux n'en a pas eu connaissance. S'il s'agit d'une autre injonction, retirez cette demande et saisissez-la de nouveau.
reasons-ending-for-reviewers = Depuis l'émission de cette injonction, une injonction de la même affaire a été retirée, annulée, contestée ou n'a pas été validée à temps. Il n'y a pas de collège des droits fondamentaux. Vérifiez donc qu'il s'agit d'une autre injonction, et qu'elle est toujours en vigueur.
reasons-ended-after-approval = Une injonction de la même affaire a pris fin après une décision sur cette demande. S'il s'agit d'une autre injonction, retirez cette demande et saisissez-la de nouveau.
reasons-asked-elsewhere = La même injonction, ou la même personne, a fait l'objet d'une autre demande.
reasons-last-address-asked-before = Une demande antérieure visait déjà la dernière adresse IP de cette personne. Plusieurs injonctions de ce type forment un historique.
reasons-repeated-after-retraction = Cette demande en répète une autre dans la même affaire. Des données ont été retirées ou rétablies depuis, et sa réponse a donc pu être erronée.
reasons-no-emergency-for-category = Les règles ne prévoient pas de procédure d'urgence pour ces données.
reasons-threat-missing = L'injonction n'indique aucun danger.
reasons-emergency-officer-unknown = La personne qui a signé ne figure pas au registre.
reasons-not-called-back-yet = L'autorité n'a pas encore été rappelée.
reasons-not-called-back = L'autorité n'a pas été rappelée.
reasons-called-back-by-enterer = La personne qui a saisi la demande a elle-même rappelé l'autorité.
reasons-called-back-elsewhere = L'autorité n'a pas été rappelée au numéro inscrit au registre.
reasons-call-back-not-confirmed = L'autorité n'a pas confirmé l'injonction au téléphone.
reasons-too-many-emergencies = La même personne a invoqué trop d'urgences aujourd'hui.
reasons-first-order-is-emergency = C'est la première injonction de cette personne, et elle invoque une urgence.
reasons-too-many-unsigned-emergencies = Cette autorité a envoyé aujourd'hui plus d'urgences sans signature de leur auteur que les règles ne le permettent.
reasons-emergency-by-call-back = Cette urgence ne porte ni signature électronique ni cachet. Seul un appel à l'autorité la confirme.
reasons-no-validation-timer = Aucun délai n'est fixé pour la validation ultérieure.
reasons-validation-too-late = Le délai fixé pour la validation est plus long que les règles ne le permettent.
reasons-validation-missed = Le délai est écoulé, et aucune validation de l'injonction n'est enregistrée.
reasons-enforcing-not-notified = L'autorité chargée de l'exécution n'a pas été informée.
reasons-enforcing-objects = L'autorité chargée de l'exécution a des objections.
reasons-enforcing-may-object = L'autorité chargée de l'exécution peut encore soulever des objections.
reasons-notice-missing = Il n'est pas indiqué si la personne doit être informée.
reasons-provider-does-not-inform = Selon ces règles, ce n'est pas au fournisseur d'informer la personne.
reasons-order-has-gag = L'injonction interdit d'informer la personne.
reasons-other-gag = L'interdiction d'informer la personne n'est pas celle de l'injonction.
reasons-gag-too-long = L'injonction interdit d'informer la personne plus longtemps que les règles ne le permettent.
reasons-hold-missing = Les données ne sont pas protégées contre la suppression.
reasons-hold-not-yet = Les données ne sont pas encore protégées contre la suppression.
reasons-hold-ended = Les données ne sont plus protégées contre la suppression.
reasons-scope-empty = La demande ne porte sur rien.
reasons-subject-nil = Un des comptes n'est pas indiqué.
reasons-kinds-missing = Les types de données demandés ne sont pas indiqués.
reasons-asked-twice = Les mêmes données d'un compte sont demandées deux fois.
reasons-window-reversed = Une période se termine avant d'avoir commencé.
reasons-window-in-future = La période s'étend dans le futur.
reasons-several-kinds-of-identifier = Un numéro ou une adresse ne peut être recherché que sous une seule catégorie de données.
reasons-window-too-long = La période est plus longue que les règles ne le permettent.
reasons-identification-over-history = La demande vise à identifier quelqu'un, mais la période est si longue qu'elle donne un historique.
reasons-address-not-public = Une des adresses IP n'est pas publique.
reasons-instant-missing = L'heure exacte manque pour une adresse IP.
reasons-instant-in-future = L'heure indiquée pour une adresse IP est dans le futur.
reasons-port-zero = Le port indiqué pour une adresse IP est zéro.
reasons-port-missing = Plusieurs personnes partagent une des adresses IP, et son port manque.
reasons-port-may-be-missing = Le port d'une adresse IP manque, et personne ne sait si elle est partagée.
reasons-subjects-missing = La demande ne désigne aucun compte.
reasons-too-many-subjects = La demande vise plus de comptes que les règles ne le permettent.
reasons-cap-out-of-range = Le nombre maximal de données est zéro, ou dépasse celui des règles.
reasons-more-than-cap = Il y a plus de données que la demande n'en autorise.
reasons-search-not-allowed = Les règles ne permettent pas de rechercher une personne par un tel numéro ou une telle adresse.
reasons-number-for-account = Un numéro de téléphone n'est pas un identifiant de compte.
reasons-address-for-account = Une adresse IP n'est pas un identifiant de compte.
reasons-several-people = Un numéro ou une adresse désigne plus de personnes que les règles ne le permettent.
reasons-kind-not-allowed = Les règles n'autorisent pas l'un des types de données demandés.
reasons-kind-not-of-instrument = Ce type d'injonction ne permet pas de demander l'un des types de données visés.
reasons-last-address-not-allowed = La politique n'admet pas d'injonction visant la dernière adresse IP. L'injonction doit indiquer une période.
reasons-purpose-not-of-instrument = Ce type d'injonction n'est pas prévu pour cet usage.
reasons-policy-of-other-state = Ces règles sont celles d'un État qui n'est pas concerné.
reasons-forum-never-answered = Nous ne répondons jamais aux injonctions de cet État.
reasons-forum-does-not-reach = Cet État ne peut pas demander directement des données conservées ici.
reasons-instrument-needs-assistance = Ce type d'injonction passe par l'entraide judiciaire.
reasons-instrument-does-not-reach = Ce type d'injonction ne permet pas de demander directement des données conservées ici.
reasons-decided-by-stranger = Une décision est signée avec une clé qui n'appartient à aucun membre de ce siège.
reasons-decided-by-enterer = La personne qui a saisi la demande a aussi décidé.
reasons-person-decided-twice = Une personne a décidé deux fois.
reasons-slot-decided-twice = Un siège a décidé deux fois.
reasons-quorum-missing = Il manque des approbations dans au moins un des comités.
reasons-other-policies = La demande se fonde sur une autre version des règles que la nôtre.
reasons-policy-not-in-force = Les règles ne sont pas encore en vigueur.
reasons-other-leaf = L'entrée du journal concerne une autre demande, ou n'est pas encore confirmée.
reasons-not-logged = Il n'a pas été vérifié que la demande figure au journal.
reasons-other-recipient-key = La clé n'est pas celle du destinataire que nous connaissons.
reasons-other-recipient-certificate = Le certificat n'est pas celui du destinataire que nous connaissons.
reasons-recipient-not-for-authority = Le destinataire n'a pas le droit de recevoir des données pour cette autorité.
reasons-recipient-not-for-searches = Le destinataire n'a pas le droit de recevoir des recherches. Ajoutez « searches = true » à son entrée dans le fichier de confiance de chaque membre.
reasons-offence-too-minor = L'infraction n'est pas assez grave pour ces données.
reasons-sentence-not-stated = L'injonction n'indique pas la peine maximale, requise pour cette catégorie de données.
reasons-dual-criminality-not-looked-up = Personne n'a vérifié si les faits sont aussi punissables ici.
reasons-no-offence-here = Les faits ne sont pas punissables là où les données sont conservées, ou là où le fournisseur est établi.
reasons-offence-never-answered = Rien n'est communiqué pour une telle infraction.
reasons-speech-offence = L'infraction porte sur des propos ou sur la politique.
reasons-panel-decides-case-type = Le collège des droits fondamentaux décide de ce type d'affaires.
reasons-panel-decides-forum = Le collège des droits fondamentaux décide de toutes les affaires de cet État.
reasons-panel-elsewhere = Une autre juridiction qui accepte cette injonction la soumettrait au collège des droits fondamentaux. Cela ne dit rien du lieu où des données sont conservées.
reasons-no-terms-violation = Les faits n'enfreignent pas les conditions d'utilisation.
reasons-subject-convicted = La personne est déjà condamnée. S'agit-il de l'exécution de la peine ?
reasons-subject-is-victim = La personne est la victime d'une urgence.
reasons-victim-for-panel = Dans cette urgence concernant une victime, il manque des faits punissables ici ou un manquement aux conditions d'utilisation. Le collège des droits fondamentaux décide si elle suit son cours.
reasons-victim-cleared = Le collège des droits fondamentaux a laissé cette urgence suivre son cours, bien qu'il manque des faits punissables ici ou un manquement aux conditions d'utilisation. Chaque personne visée doit être une victime en danger.
reasons-subject-not-suspect = La personne n'est pas suspecte.
reasons-subject-role-missing = L'injonction n'indique pas le rôle de la personne.
reasons-conflict-not-looked-up = Personne n'a vérifié si le droit d'un autre État interdit la communication.
reasons-conflict-of-law = Le droit d'un autre État interdit la communication.
reasons-conflict-possible = Le droit d'un autre État interdit peut-être la communication.
reasons-protection-not-looked-up = Personne n'a vérifié si la personne bénéficie d'une protection particulière.
reasons-subject-may-be-protected = La personne bénéficie peut-être d'une protection particulière.
reasons-panel-refused-before = Le collège des droits fondamentaux a refusé une demande antérieure visant la même personne, le même numéro ou la même adresse.
reasons-cleared-after-refusal = Le collège des droits fondamentaux a refusé une demande antérieure visant la même personne, le même numéro ou la même adresse, mais a laissé celle-ci suivre son cours.
reasons-policy-without-instruments = Ces règles ne disent rien des types d'injonctions.
reasons-order-unknown = L'injonction ne nous a pas été transmise.

## register: The texts for the pages about the register of authorities.

register-authorities = Autorités
register-authority = Autorité
register-intro = Un membre du collège des droits fondamentaux propose l'ajout ou la modification d'une autorité, et un autre confirme.
register-none = Le registre de cette juridiction ne contient aucune autorité.
register-add = Ajouter une autorité
register-change = Modifier cette autorité
register-a-change = Modification du registre
register-changes = Modifications pas encore en vigueur
register-unconfirmed = En attente d'une deuxième personne
register-confirmed = Confirmée
register-lapses = Caduque sans confirmation avant le
register-takes-effect = Entre en vigueur
register-since = En vigueur depuis
register-proposed-by = Proposée par
register-confirmed-by = Confirmée par
register-name = Nom court
register-name-hint = Minuscules, chiffres et traits d'union, par exemple tribunal-paris. Il ne pourra plus être modifié.
register-name-error = Saisissez un nom court composé de minuscules, de chiffres et de traits d'union
register-name-taken = Ce nom court est déjà utilisé
register-forum = Pays
register-forum-hint = Son code à deux lettres, par exemple FR.
register-forum-error = Saisissez le code à deux lettres d'un pays
register-kind = Type d'autorité
register-kind-error = Choisissez le type d'autorité
register-competences = Données qu'elle peut exiger
register-subscriber = Données d'abonné
register-identification = Données d'identification d'un utilisateur
register-traffic = Données de trafic
register-nothing = Aucune
register-status = Statut
register-status-error = Choisissez un statut
register-pending = Pas encore en activité
register-active = En activité
register-suspended = Suspension
register-revoked = Révocation
register-contact = Contact pour les rappels
register-contact-hint = Un numéro tiré d'un annuaire officiel ou obtenu en personne. Ne le prenez jamais dans une injonction.
register-contact-error = Saisissez un contact de 250 caractères au plus
register-keys = Clés de signature
register-seals = Empreintes des cachets électroniques
register-hex-hint = Facultatif. Une par ligne, de 64 caractères entre 0 et 9 et a et f.
register-keys-error = Saisissez au plus 16 clés de 64 caractères
register-seals-error = Saisissez au plus 16 empreintes de 64 caractères
register-officers = Agents
register-officer-status = Statut d'un agent
register-officer-name = Nom court du nouvel agent
register-officer-hint = Facultatif. N'ajoutez un agent que s'il signe les injonctions avec sa propre clé.
register-officer-key = Clé du nouvel agent
register-officer-key-error = Saisissez la clé de l'agent, qui compte 64 caractères
register-officer-until = Date d'expiration de cette clé
register-officer-until-error = Saisissez une date d'expiration future
register-call = Notes de l'appel à l'autorité
register-call-hint = Appelez vous-même le contact ci-dessus. Notez qui a répondu et ce qui a été confirmé. Aucun appel n'est requis pour suspendre ou restreindre une autorité.
register-call-error = Appelez l'autorité et saisissez vos notes en 250 caractères au plus
register-unchanged = Modifiez au moins un élément
register-propose = Proposer cette inscription
register-propose-effect = Vérifiez chaque élément. Rien ne change avant la confirmation d'un autre membre du collège des droits fondamentaux.
register-proposed = Votre proposition est enregistrée
register-proposed-hint = Elle figure désormais dans les tâches des autres membres du collège.
register-own-proposal = Vous avez proposé cette modification : une autre personne doit la confirmer.
register-confirm = Confirmer cette modification
register-to-confirm = Confirmer une modification du registre
register-confirm-effect = Vérifiez le contact et les clés auprès d'une source indépendante. Quiconque les contrôle peut envoyer des injonctions au nom de cette autorité.
register-is-confirmed = La modification est confirmée
register-proposed-entry = Inscription proposée
register-files = Ce qu'il faut aux approbateurs
register-files-hint = Dès que cette inscription est en vigueur, un approbateur refuse les injonctions de l'autorité tant que son propre registre ne contient pas exactement la même inscription. Cette page ne peut ni voir ni modifier ces registres, afin que le fournisseur ne puisse pas ajouter seul une autorité.
register-step-1-who = Vous
register-step-1-what = Téléchargez l'inscription et envoyez-la aux administrateurs des deux organisations qui exploitent des approbateurs.
register-step-2-who = Chaque administrateur
register-step-2-what = Vérifier l'inscription auprès de l'autorité et la reporter dans le registre des approbateurs et des bureaux de l'organisation. Le fichier explique comment.
register-step-3-who = Deux opérateurs
register-step-3-what = Si la politique de la juridiction ne mentionne pas l'autorité et n'admet pas son État et son type, modifier cette politique. Les deux administrateurs doivent ensuite l'installer.
register-download = Télécharger l'inscription
register-display-name = Nom dans les lettres et sur les pages
register-encryption = Chiffrement des réponses
register-encryption-hint = Demandez à l'autorité quel programme elle utilise. Votre choix s'applique dès que le guichet et le destinataire ont l'inscription téléchargée.
register-oaep = OAEP, pour OpenSSL
register-pkcs1 = PKCS #1 v1.5, aussi pour Kleopatra et Thunderbird
register-replaced = Valeurs actuelles qu'elle remplace
register-from = Lister à partir de cet identifiant
register-from-hint = Saisissez l'identifiant d'une autorité, ou ses premières lettres.
register-more = Autres autorités

## remarks: Remarks on an authority's file, and the names of its identifiers and kinds of data.

remarks-asks-for-content = l'injonction demande des données relatives au contenu, qui ne sont pas conservées : informez-en l'autorité
remarks-notification-unclear = l'injonction se contredit sur la notification de l'autorité chargée de l'exécution : renseignez-vous avant tout envoi
remarks-no-judge = l'injonction demande des données relatives au trafic ou au contenu, mais aucun juge ni aucune juridiction ne l'a émise ou validée
remarks-no-offence = l'injonction demande des données relatives au trafic ou au contenu, mais aucune infraction n'est cochée
remarks-issued-before-validation = l'injonction a été émise en urgence, avant toute validation
remarks-approved-before-validation = l'injonction a été émise en urgence, avant toute validation
remarks-no-threat = il s'agit d'une urgence, mais l'injonction n'indique pas ce qui est menacé : interrogez immédiatement l'autorité
remarks-no-certificate = la réponse doit être chiffrée, mais le fichier ne contient pas de certificat X.509 : demandez-en un à l'autorité
remarks-encrypted-answer = la réponse sera chiffrée avec le certificat de ce fichier, si celui-ci est saisi avec l'injonction
remarks-test = le message est signalé comme un test
remarks-unknown-object = objet inconnu : { $kind }
remarks-other-message = cet élément se rattache à un autre message : retrouvez d'abord celui-ci
remarks-unidentified-authorisation = l'autorisation du message n'a pas d'identifiant : demandez si cette tâche s'y rattache
remarks-other-state = cet élément désigne { $object }, mais le message désigne { $message } : demandez quel État l'a émis
remarks-note = l'autorité ajoute : { $note }
remarks-deadline = l'autorité fixe un délai : { $at }
remarks-checksum-differs = si la somme de contrôle est un SHA-256, elle ne correspond pas : le contenu a été modifié en chemin
remarks-status = le statut est « { $status } » : l'injonction n'est peut-être pas en vigueur
remarks-several-identifiers = une même tâche contient plusieurs identifiants : ils désignent peut-être tous la même personne
remarks-account-type = un compte du type { $kind } est visé : un compte d'un autre type peut avoir le même identifiant et appartenir à une autre personne
remarks-not-understood = non compris : { $field } = { $value }
remarks-several-parts = le fichier comporte { $count } parties, dont chacune est une injonction distincte. Cette page montre la première ; « bailiwick order convert --part 2 » produit la suivante

## remarks, data: The name of a category of data.

remarks-data-subscriber = Données relatives aux abonnés
remarks-data-identification = Données d'identification d'un utilisateur
remarks-data-traffic = Données relatives au trafic
remarks-data-content = Données relatives au contenu
remarks-data-other = Autres données

## remarks, identifier: Describes an identifier.

remarks-identifier-account = Compte
remarks-identifier-phone = Numéro de téléphone
remarks-identifier-address-port = port
remarks-identifier-address-ip-address = Adresse IP

## report: The texts for the pages of the quarterly transparency report and the yearly sheet.

report-report = Rapport
report-title = Rapport de transparence
report-intro = Le rapport est établi à partir des journaux d'audit : chacun peut en vérifier les chiffres.
report-quarter = Trimestre
report-quarter-error = Choisissez un trimestre
report-build = Établir le rapport
report-no-counts = Les journaux d'audit n'ont pas encore de chiffres pour ce trimestre.
report-unfinished = Ce trimestre n'est pas terminé : les chiffres vont encore changer. Ne les publiez pas encore.
report-has-tags = Les preuves de ce téléchargement désignent des utilisateurs par des étiquettes. Publiez le rapport sans le dossier « openings », et ne remettez celui-ci qu'aux auditeurs.
report-covers = Juridictions couvertes
report-left-out = Omises, faute de chiffres ou parce que vous n'y travaillez pas
report-country = Pays demandeur
report-fulfilled = Demandes satisfaites
report-users = Utilisateurs concernés
report-no-rows = Aucune demande n'a été satisfaite ce trimestre.
report-download = Télécharger le rapport
report-download-hint = Le fichier ZIP contient la page web à publier, les tableaux et les preuves.
report-not-counted = Pas encore compté
report-yearly = Tableau annuel du règlement sur les services numériques
report-yearly-intro = Il s'agit de la feuille 3 du modèle de la Commission, avec les injonctions de fournir des informations émises par les États membres. Ses chiffres viennent du guichet : les journaux d'audit ne permettent pas de les vérifier.
report-year = Année
report-year-error = Choisissez une année
report-service = Nom de votre service
report-service-error = Saisissez le nom de votre service, en 200 caractères au plus
report-year-unfinished = Cette année n'est pas terminée : les chiffres vont encore changer. Ne les publiez pas encore.
report-orders = Injonctions des États membres
report-without-case-type = Dont classées « non précisé », le guichet ne connaissant pas le type d'affaire
report-waiting = Arrivées qui ne seront comptées qu'une fois saisies
report-complete-since = Des injonctions peuvent manquer si elles sont arrivées avant le
report-small-numbers = Le tableau donne des nombres exacts, même si une politique les masque dans le rapport trimestriel. Une ligne comptant peu d'injonctions peut révéler une affaire secrète : faites-le relire par votre juriste avant de le publier.
report-download-sheet = Télécharger le tableau

## retractions

retractions-retractions = Retraits de données erronées
retractions-retraction = Retrait de données erronées
retractions-intro = Un retrait exclut des données erronées de toutes les réponses. Un gestionnaire le saisit en ligne de commande, et un membre de chaque comité doit l'approuver.
retractions-waiting = En attente des comités
retractions-waiting-means = Les données figurent encore dans les réponses. Le retrait devient caduc sept jours après sa saisie.
retractions-in-effect = En vigueur
retractions-in-effect-means = Les réponses omettent ces données. Un membre de chaque comité peut annuler le retrait. La suppression des données commence après sept jours.
retractions-final = En vigueur depuis plus de sept jours
retractions-final-means = Les données sont supprimées dès qu'aucune conservation, demande ou loi ne les retient. Un membre de chaque comité peut encore annuler le retrait, mais les données supprimées ne reviennent pas.
retractions-ended = Sans effet
retractions-ended-means = Le retrait a été refusé ou annulé, ou est devenu caduc. Ses données restent valables.
retractions-agree = Approuver le retrait
retractions-agree-effect = Dès qu'un membre de chaque comité a donné son accord, les réponses omettent ces données. Elles sont supprimées après sept jours. Vérifiez que leur nombre correspond au motif.
retractions-refuse = Refuser le retrait
retractions-refuse-effect = Le retrait ne prendra jamais effet. Votre signature suffit.
retractions-undo = Annuler le retrait
retractions-undo-effect = Si un membre de chaque comité signe dans un délai de sept jours, les données encore enregistrées figurent de nouveau dans les réponses. Après le septième jour du retrait, certaines peuvent manquer, et toute réponse portant sur ces types et ces dates comporte alors une réserve.
retractions-reason = Pourquoi les données sont erronées
retractions-records = Nombre de données
retractions-endings = Nombre de signalements de la fin d'un numéro de téléphone
retractions-at-most = au plus { $number }
retractions-not-known = inconnu
retractions-by-hold = Certaines de ces données font l'objet d'une conservation. Tant que le retrait est en vigueur, aucune autorité ne les obtient. N'en parlez ni au gestionnaire ni à personne d'autre.
retractions-by-request = Une demande en cours porte sur certaines de ces données. Si le retrait prend effet ou est annulé, sa réponse est retenue, et l'injonction doit être saisie de nouveau.
retractions-unprotected = Aucune conservation et aucune demande en cours ne porte sur ces données.
retractions-unchecked = Les coffres n'ont pas pu vérifier toutes les conservations et demandes en cours. L'une d'elles peut donc porter sur ces données. Rechargez la page, ou demandez à un opérateur si tous les coffres fonctionnent et sont à jour.
retractions-to-notice-waiting = Un retrait attend d'autres membres
retractions-to-notice = Un retrait est en vigueur : vérifiez-le avant la suppression de ses données
retractions-complete-from = Pour { $jurisdiction }, la liste des réponses peut-être erronées n'est complète qu'à partir du { $time }. Les demandes antérieures ont été supprimées ou perdues lors d'une restauration. Cherchez les réponses antérieures dans vos propres dossiers.
retractions-accounts = Pseudonymes de comptes
retractions-all-accounts = Tous les comptes
retractions-stored-from = Enregistrées à partir du
retractions-stored-until = Enregistrées jusqu'au
retractions-dated-from = Datées à partir du
retractions-dated-before = Datées d'avant le
retractions-agreed-by = Approuvé par
retractions-opposed-by = Refusé ou annulé par
retractions-to-decide = Décider du retrait
retractions-to-correct = Informer l'autorité qu'une réponse peut être erronée
retractions-correction-hint = Envoyez cette lettre au contact enregistré de l'autorité. N'ajoutez rien sur les données, car seule une nouvelle injonction permet de les communiquer.
retractions-mark-sent = La lettre a été envoyée

## rules: The plain-language descriptions of the policy rules and of their outcomes.

rules-demand-r01 = L'autorité nous est connue et peut s'adresser à nous.
rules-demand-r02 = L'injonction émane bien de cette autorité.
rules-demand-r03 = Les règles étaient en vigueur à la saisie de la demande.
rules-demand-r04 = Ce type d'injonction permet de demander ces données.
rules-demand-r05 = L'auteur de l'injonction a le droit de demander ces données.
rules-demand-r06 = Si l'auteur de l'injonction ne peut pas l'émettre seul, une autorité compétente l'a validée. Les règles peuvent admettre une validation ultérieure en cas d'urgence.
rules-demand-r07 = L'injonction est jointe, n'a pas été modifiée, est en vigueur et a été signée avec un certificat alors valable.
rules-demand-r08 = L'injonction cite une base légale qui prévoit ce type d'injonction.
rules-demand-r09 = L'injonction indique la référence de l'affaire et l'infraction, et décrit les faits.
rules-demand-r10 = L'infraction est suffisamment grave pour ces données, ou figure sur la liste des infractions pour lesquelles ce n'est pas exigé.
rules-demand-r11 = Lorsque les règles l'exigent, les faits sont aussi punissables tant là où les données sont conservées que là où nous sommes établis. Les infractions listées en sont dispensées.
rules-demand-r12 = Les règles n'excluent pas l'infraction. Le collège des droits fondamentaux décide des affaires portant sur des propos ou sur la politique, et des autres affaires que les règles désignent.
rules-demand-r13 = La personne est suspecte, et les faits enfreignent nos conditions d'utilisation, dans la mesure où les règles l'exigent.
rules-demand-r14 = Les comptes sont désignés correctement, chacun une seule fois.
rules-demand-r15 = La période est écoulée et n'est pas trop longue. Une adresse IP est publique et accompagnée de l'heure exacte, ainsi que du port si elle est partagée.
rules-demand-r16 = La demande ne vise pas trop de personnes ni trop de données.
rules-demand-r17 = Les règles autorisent les types de données, leur finalité et toute recherche par numéro de téléphone ou par adresse IP.
rules-demand-r18 = Cet État peut demander directement des données conservées ici.
rules-demand-r19 = Le droit d'aucun autre État n'interdit la communication.
rules-demand-r20 = L'autorité n'a pas de demande identique en cours ou déjà satisfaite. Les comités apprécient toute autre demande visant la même injonction ou la même personne. Une injonction retirée, annulée, contestée ou non validée à temps reste refusée. Si une autre injonction de la même affaire a pris fin, le collège des droits fondamentaux vérifie que celle-ci est toujours en vigueur.
rules-demand-r21 = En cas d'urgence, une vie est en danger, une seconde personne a rappelé l'autorité, et le signataire respecte la limite quotidienne. Le collège des droits fondamentaux décide s'il s'agit de sa première injonction, ou si elle ne porte ni signature ni cachet.
rules-demand-r22 = Une injonction d'urgence à valider ultérieurement est assortie d'un délai, qui n'est pas écoulé.
rules-demand-r23 = L'autorité chargée de l'exécution a été informée et ne s'est pas opposée. Sauf urgence, elle a donné son accord ou son délai est écoulé.
rules-demand-r24 = Il est établi qui informe la personne, ou jusqu'à quand il est interdit de le faire. Cette interdiction ne dépasse pas la durée permise.
rules-demand-r25 = La personne ne bénéficie pas d'une protection particulière, comme celle des journalistes ou des avocats. Le collège des droits fondamentaux n'a refusé aucune demande antérieure la concernant. Sinon, le collège des droits fondamentaux décide.
rules-demand-r26 = Chaque comité a donné assez d'approbations. Nul ne décide deux fois, ni d'une demande qu'il a lui-même saisie.
rules-demand-r27 = Les données sont protégées contre la suppression.
rules-demand-r28 = La demande se fonde sur la version des règles que nous détenons nous-mêmes.
rules-demand-r29 = La demande figure au journal.
rules-demand-r30 = Le destinataire et sa clé sont enregistrés pour cette autorité, et pour les recherches s'il s'agit d'une recherche.

## rules, failure: Describes a rule's failure, if the description of its code would be vague or
## untrue.

rules-failure-r01-invalid-issuing-authority = autorité non enregistrée pour de telles injonctions
rules-failure-r04-service-not-covered = ce type d'injonction ne permet pas de demander ces données
rules-failure-r06-invalid-issuing-authority = aucune autorité compétente ne l'a validée
rules-failure-r06-authenticity = validation non vérifiée
rules-failure-r10-offence-not-covered = infraction insuffisamment grave
rules-failure-r11-offence-not-covered = faits non punissables là où les données sont conservées, ou là où nous sommes établis
rules-failure-r12 = infraction exclue par les règles
rules-failure-r13-offence-not-covered = aucun manquement à nos conditions d'utilisation n'est établi
rules-failure-r15-overbroad = période trop longue
rules-failure-r17-service-not-covered = données ou recherche non autorisées par les règles
rules-failure-r21-authenticity = urgence non confirmée
rules-failure-r22-invalid-issuing-authority = validation non intervenue à temps
rules-failure-r29-authenticity = inscription au journal non vérifiée
rules-failure-r30-authenticity = le destinataire choisi ne peut pas recevoir la réponse

## rules, outcome: A rule's outcome.

rules-outcome-pass = Respecté
rules-outcome-not-applicable = Sans objet
rules-outcome-fail = Non respecté
rules-outcome-needs-human = À apprécier

## rules, disposition: Describes an approver's automatic assessment of a request, with the rule
## behind it and any refusal code.

rules-disposition-review = Les comités peuvent décider.
rules-disposition-escalate = Le collège des droits fondamentaux décide d'abord.
rules-disposition-refuse = La demande doit être refusée.
rules-disposition-deny = Les règles sont incomplètes et ne permettent rien.

## search: The texts for the page that runs an approved search.

search-run = Lancer la recherche
search-run-hint = La recherche est approuvée. Lancez-la pour savoir qui a utilisé le numéro ou l'adresse. Saisissez ensuite l'injonction visant cette personne, que les comités doivent aussi approuver.
search-show = Afficher le résultat
search-show-hint = La recherche a été effectuée. Ouvrez son résultat pour continuer.
search-result = Résultat de la recherche
search-has-more = Le résultat peut être incomplet : d'autres personnes ont pu utiliser le numéro ou l'adresse. Si des approbateurs remettent encore leurs parts, rouvrez le résultat plus tard. Sinon, demandez à l'autorité une période plus courte.
search-enter = Passer à l'injonction
search-same-findings = Ce bouton saisit toute l'injonction avec les constats donnés pour la recherche. Pour modifier quelque chose, passez plutôt à l'injonction.
search-nobody = La recherche n'a trouvé personne dans cette juridiction. Si elle a aussi été menée ailleurs, consultez ces résultats avant d'écrire à l'autorité.
search-language-hint = Laissez vide pour la langue de l'autorité.

## second_look: The texts of the page on which reviewers check the decisions signed in their name.

second_look-title = Signé en votre nom
second_look-lead = Voici vos décisions des 30 derniers jours, telles qu'elles figurent au journal. Cet ordinateur les a vérifiées, sans interroger la page où vous avez signé. Retirez celles que vous n'avez pas prises.
second_look-none = Le journal ne contient aucune décision de votre part pour les 30 derniers jours.
second_look-not-shown = Les serveurs ne montrent pas sur quoi elle portait. Si cela vous surprend, appelez la personne qui gère le serveur de votre organisation.
second_look-by-key-file = Signée avec votre fichier de clé, et définitive
second_look-by-passkey = Signée avec votre clé d'accès
second_look-confirmed = Signée avec votre clé d'accès, et confirmée
second_look-confirm = Confirmer mon approbation
second_look-confirm-hint = Elle compte alors aussitôt. Ne le faites que si vous avez décidé exactement ce qui est écrit ici.
second_look-sent = Signé et envoyé. Le journal le montrera dans un instant : rechargez cette page.

## service_error, for cause: Why a server refused a call, by the cause of the error.

service_error-account-count = Indiquez de 1 à 256 comptes.
service_error-end-before-start = La fin précède le début. Vérifiez les deux dates.
service_error-unregistered-key = Le registre ne contient pas la clé qui a signé cette injonction. Demandez à l'autorité si elle est authentique et, si oui, faites mettre le registre à jour.
service_error-unsigned = Cette injonction doit porter la signature de son auteur. Demandez l'injonction signée à l'autorité.
service_error-beyond-order = Une demande ne peut pas aller au-delà de l'injonction.
service_error-no-end = La période n'a pas de fin. Demandez-en une à l'autorité.
service_error-search-too-long = La période dépasse ce que les règles permettent pour une recherche par adresse IP. Saisissez-en une plus courte.
service_error-wildcard-or-range = Indiquez chaque compte séparément, sans caractère générique ni plage.
service_error-not-an-account = Un numéro de téléphone ou une adresse IP n'est pas un compte. Indiquez le compte.
service_error-invalid-account = Le nom d'un compte doit avoir de 1 à 128 octets, sans caractère invisible.
service_error-duplicate-subject = Un compte est cité deux fois. Supprimez l'une des mentions.
service_error-missing = Cette mention manque. Demandez-la à l'autorité.
service_error-code-invalid-file = Le fichier n'est pas une injonction valide. Envoyez les détails techniques à l'autorité, et demandez un fichier corrigé.
service_error-code-invalid-last-address = Pour la dernière adresse, laissez la période vide, demandez les adresses IP et ne citez que des comptes ou des numéros. Sinon, choisissez les adresses d'une période.
service_error-code-invalid-connections = Citez au plus 256 utilisations d'adresses. Chaque port doit être compris entre 1 et 65535, et chaque heure doit être valide.
service_error-code-shorten = Ce texte dépasse 1 024 octets. Abrégez-le. L'original est aussi présenté lors de l'examen.
service_error-unreadable-records = Certaines données sont illisibles, et aucune réponse n'a été rédigée. Si une approbation manque encore, elle permettra peut-être de les ouvrir. Si vous ouvrez de nouveau la demande et qu'elles restent illisibles, la réponse contiendra les autres données et le signalera.
service_error-unusable-certificate = Le certificat de l'autorité est inutilisable, et rien n'a été ouvert. Demandez-en un autre et ajoutez son fichier.

## service_error, for code: Why a server refused a call, if the error has no specific cause.

service_error-code-mailed-before = Ce courriel a déjà été envoyé, et n'a pas été renvoyé. La page du dossier l'indique.
service_error-code-other-address = L'inscription de l'autorité au registre a changé, et rien n'a été envoyé. Rouvrez le dossier.
service_error-code-restored = Ce dossier a été restauré à partir d'une sauvegarde, et rien n'a été envoyé. Vérifiez-le d'abord sur sa page.
service_error-code-secret-notice = L'injonction est encore secrète, et personne ne peut informer l'utilisateur. Rien n'a été modifié.
service_error-code-not-due-notice = Le dossier a changé, ou son avis a déjà été confirmé. Rouvrez la page.
service_error-code-vaults-not-told = Le bureau a enregistré la modification du secret, mais n'a pas pu la transmettre aux serveurs. Il réessaie toutes les heures.
service_error-code-unread-reply-notice = Un courriel relatif à ce dossier n'a pas été trié, et pourrait prolonger le secret. Lisez-le d'abord.
service_error-code-inbox-full = La boîte de réception du bureau est pleine. Saisissez ou clôturez des dossiers en attente, ou demandez plus de place à l'exploitant.
service_error-code-conflict-from = Une autre personne a pris ou transmis ce dossier entre-temps. Rouvrez le dossier pour voir qui en est responsable.
service_error-code-conflict-received-at = L'injonction a été saisie : sa date de réception ne peut plus être modifiée.
service_error-code-future-received-at = La date de réception est dans le futur. Revenez en arrière et indiquez-la en UTC.
service_error-code-length-files = Déposez de 1 à 64 fichiers, de 32 Mo au plus en tout.
service_error-code-length-q = La recherche est trop longue. Utilisez au plus 32 mots.
service_error-code-length-reason = Saisissez un motif de 1 à 1 024 octets.
service_error-code-length = Trop de comptes ont été trouvés pour une seule demande. Saisissez l'injonction plusieurs fois, chaque fois pour une partie d'entre eux.
service_error-code-length-kinds = Choisissez au moins un type de données.
service_error-code-range-days = Une conservation dure de 1 à 366 jours.
service_error-code-authenticity-ticket = La signature ne correspond pas à cette injonction : le fichier a été modifié ou falsifié. Appelez l'autorité au contact figurant au registre.
service_error-code-overbroad-subjects = L'injonction désigne trop de comptes ou de numéros pour une seule demande. Saisissez-la en plusieurs fois.
service_error-code-insufficient-information-subjects = Plus de personnes ont utilisé ce numéro ou cette adresse que les règles ne le permettent. Demandez à l'autorité qui est visé.
service_error-code-service-not-covered-subjects = Les règles ne permettent pas de recherche par ce type de numéro ou d'adresse. Demandez le compte à l'autorité.
service_error-code-length-text-empty-too = Le texte est vide ou trop long.
service_error-code-request-over-cap = Le nombre maximal d'enregistrements est insuffisant pour les données trouvées, ou n'est pas permis. Modifiez-le ou demandez moins.
service_error-code-request-lapsed = L'injonction a expiré, ou sa validité dépasse celle que peut avoir une demande.
service_error-code-request-recipient = Ce destinataire ne peut pas recevoir le résultat de cette demande. Choisissez-en un autre.
service_error-code-request-policy = Le bureau n'a pas les règles en vigueur. Prévenez son exploitant.
service_error-code-second-minute = Cette injonction a déjà été saisie pour une autre dernière adresse d'un compte. Si rien n'a été libéré pour cette demande, retirez-la et saisissez de nouveau l'injonction. Sinon, l'autorité doit émettre une nouvelle injonction pour cette adresse. Si le dossier demande encore une saisie, omettez les adresses IP ou ce compte. Envoyez ensuite la réponse définitive.
service_error-code-needs-time-of-issue = Cette injonction ne porte qu'une date. Les adresses ne comptent donc que jusqu'à une saisie antérieure sous la même référence. S'il s'agit d'une nouvelle injonction, demandez son heure d'émission à l'autorité, puis saisissez-la avec cette heure.
service_error-code-later-address = Une adresse plus récente d'un compte a été stockée entre-temps. Saisissez de nouveau l'injonction.
service_error-code-request-too-many-open = Le nombre maximal de ces opérations est atteint. Terminez des dossiers ouverts, ou réessayez demain.
service_error-code-request-state = Le dossier a évolué, et ce n'est plus possible. Rouvrez sa page.
service_error-code-own-request = Vous avez saisi cette demande : une autre personne doit s'en charger.
service_error-code-decided = La décision a déjà été prise.
service_error-code-decision-same-person = Vous avez déjà agi dans ce dossier, et cette étape exige une deuxième personne.
service_error-code-taken-back = Vous avez retiré cette décision. Pour la prendre à nouveau, il vous faut votre fichier de clé.
service_error-code-other-key = Votre clé d'accès n'est pas admise pour cela. Adressez-vous à la personne qui tient le fichier de confiance.
service_error-code-decision-signature = La signature est invalide ou trop ancienne. Signez à nouveau.
service_error-code-authenticity-signature = La signature n'est pas celle de la personne indiquée. Signez à nouveau avec votre propre clé d'accès.
service_error-code-decision-no-order = Cette demande n'a pas d'injonction signée. Saisissez d'abord l'injonction signée.
service_error-code-case-validation = Cette validation concerne une autre injonction, ou n'émane pas d'une autorité habilitée. Sur papier, elle exige le contact inscrit au registre et une injonction sans signature électronique.
service_error-code-case-not-notified = Consignez d'abord que l'autorité chargée de l'exécution a été informée.
service_error-code-case-objection-late = Le délai d'opposition de l'autorité chargée de l'exécution est écoulé.
service_error-code-case-secret = L'injonction est peut-être encore secrète : la personne ne doit pas encore être informée.
service_error-code-hold-authority = L'autorité ne figure pas au registre de cette juridiction, ou ne peut pas demander de conservation.
service_error-code-hold-other-subjects = La demande ne porte pas sur les comptes que protège cette conservation.
service_error-code-change-entry = Le registre ne peut pas accepter cette inscription. Vérifiez qu'aucune autre autorité et aucun agent n'a l'une de ses clés ou l'un de ses cachets.
service_error-code-hold-no-terms = Les règles de cette juridiction ne permettent pas de conservation.
service_error-code-hold-period = Les règles ne permettent pas une conservation aussi longue, ou pas de nouvelle prolongation.
service_error-code-hold-replayed-subjects = La conservation déjà saisie a pris fin ou concerne d'autres comptes. Pour un dossier de modération, reformulez le fondement ou réessayez dans une heure.
service_error-code-hold-replayed = Cela a déjà été saisi.
service_error-code-change-expired = La proposition a expiré. Refaites-la.
service_error-code-change-callback = Rappelez l'autorité avant de confirmer cette modification.
service_error-code-no-letter = Il n'y a rien à écrire à l'autorité au sujet de cette demande pour le moment.
service_error-code-part-open = Une autre partie de cette injonction manque, est en cours ou est refusée. Aucune lettre ne peut donc déclarer l'absence de données pour cette seule partie. Envoyez la réponse à toute l'injonction depuis la page du dossier.
service_error-code-lead-open = L'injonction n'a pas encore été vérifiée dans le ressort chef de file. Saisissez-la dans ce ressort si elle y manque. D'ici là, n'écrivez à l'autorité qu'au sujet de cette partie.
service_error-code-no-form = L'annexe III ne vaut que pour les injonctions européennes. Rédigez plutôt une lettre.
service_error-code-frozen = La demande a été arrêtée, ou la juridiction est gelée. Rien ne peut être communiqué.
service_error-code-not-opened = L'ouverture a échoué. Réessayez dans une minute, et prévenez l'exploitant de la console en cas de nouvel échec.
service_error-code-not-allowed = Vous n'avez pas le rôle requis dans cette juridiction.
service_error-code-not-served = Le serveur de votre organisation n'est pas configuré pour cette juridiction ou ce destinataire. Prévenez son exploitant.
service_error-code-ambiguous-subjects = Un identifiant écrit account(ID) peut désigner deux comptes. Dans une injonction, écrivez account(account(ID)) si tout le texte est l'identifiant. Pour une conservation, indiquez l'identifiant seul.
service_error-code-other-jurisdiction = Ce résultat de recherche provient d'une autre juridiction.
service_error-code-outcome-unknown = Les coffres ne l'ont pas confirmé. Ouvrez la page du dossier pour voir si cela a été fait.
service_error-code-unavailable = Les serveurs ne répondent pas pour le moment. Rien n'a été fait. Réessayez dans une minute.
service_error-code-disk = Un serveur ne peut pas lire ou écrire ses données. Prévenez l'exploitant de la console.
service_error-code-unconfirmed = Ce serveur ne peut pas confirmer que sa liste de personnes est à jour, donc personne n'a accès. Prévenez l'administrateur de votre organisation.
service_error-code-version = Ce n'est pas possible tant que tous les serveurs ne sont pas à jour.
service_error-code-malformed = Une valeur n'est pas valide. Revenez en arrière et vérifiez votre saisie.

## sign_in: The texts of the sign-in page.

sign_in-title = Se connecter
sign_in-signed-out = Votre session est fermée.
sign_in-not-recorded = Votre session a pris fin. Votre décision n'a pas été enregistrée. Connectez-vous dans les dix minutes, vérifiez vos réponses, puis signez de nouveau.
sign_in-hint = Utilisez la clé d'accès de cet ordinateur, avec votre empreinte digitale, votre visage ou un code PIN.
sign_in-button = Se connecter avec votre clé d'accès
sign_in-rule = Votre clé de sécurité ne sert qu'aux décisions. Si elle vous est demandée ici, arrêtez-vous et appelez-nous.
sign_in-new = Pas encore de clé d'accès ?
sign_in-enrol = Utiliser votre invitation

## team: The texts for working as a team: taking a case, handing it over, corrections that were not
## applied, and going on to the next case.

team-not-taken = Personne n'a pris ce dossier en charge.
team-taken-by-you = Vous êtes responsable de ce dossier.
team-taken-by = { $clerk } est responsable de ce dossier.
team-take = Prendre ce dossier
team-hand-over = Transmettre
team-hand-over-to = Transmettre ce dossier à
team-any-answer-clerk = Une personne autorisée à ouvrir les données
team-correct-time = Corriger la date de réception
team-correct-time-hint = Le délai court à partir de cette date. Vous ne pourrez plus la modifier après la saisie de l'injonction.
team-save-time = Enregistrer la date
team-time-not-saved = La date de réception indiquée n'a pas été enregistrée : elle est dans le futur, ou ces fichiers ont déjà été déposés. C'est la date affichée ci-dessus qui compte.
team-arrived-before-issue = L'injonction ne peut pas être arrivée avant son émission. Vérifiez les deux dates, car le délai des comités court à partir de la plus tardive.
team-order-changed = Rien n'a été saisi, car l'injonction a été modifiée après l'ouverture de sa page. Vérifiez-la de nouveau avant de continuer.
team-differs-from-entered = Cette injonction a été modifiée après sa saisie, et sa demande ne contient pas les modifications. Saisissez-la de nouveau pour les appliquer. Cela met fin à ses demandes antérieures.
team-previous-logged = Votre décision sur le dossier précédent est inscrite au journal
team-next-is-open = Cette page montre votre dossier suivant. Vous avez statué sur :
team-next-task = Cette page montre votre tâche suivante. Vous avez signé pour :

## todo

todo-read-message = Lire le message
todo-read-mail = Lire le courriel
todo-finish-change = Terminer la modification
todo-waits-for-many-mails = Attend de nombreux courriels
todo-check-restored = Vérifier le dossier restauré
todo-mail-failed = Traiter le courriel qui n'est pas parti
todo-search = Numéro de dossier, autorité, référence ou responsable
todo-show = Afficher
todo-show-all = Afficher toutes les tâches
todo-none-found = Aucune tâche ne correspond.
todo-all = Toutes les tâches
todo-mine = Tâches pour moi
todo-emergencies = Urgences
todo-overdue = En retard
todo-mail = Courriels à lire
todo-orders = Injonctions à saisir ou à vérifier
todo-calls = Autorités à contacter
todo-answers = Réponses à envoyer
todo-reference = Référence ou objet
todo-waits-for-mail = { $count ->
    [one] Attend 1 courriel : le lire
   *[other] Attend { $count } courriels : lire le suivant
}
todo-mailbox = Voir les courriels non triés ou écartés

## user_notice: The texts for the page about the notice to a case's users.

user_notice-tell = Informer l'utilisateur
user_notice-chase = Demander pourquoi l'avis n'a pas été remis
user_notice-settle = Clore l'information de l'utilisateur
user_notice-settle-hint = Une fois les utilisateurs informés, ici ou par un autre moyen, signez la déclaration correspondante sur la page de chaque demande. La tâche prend alors fin, et les fichiers du dossier sont supprimés après le délai habituel.
user_notice-lost = Demande perdue
user_notice-lost-hint = Une demande de ce dossier a été perdue lors de la restauration d'une sauvegarde, et aucune déclaration ne peut être signée à son sujet. Une fois ses utilisateurs informés, clôturez l'information ici.
user_notice-told = Les utilisateurs ont été informés.
user_notice-told-error = Confirmez que les utilisateurs ont été informés.
user_notice-confirmed-by = Confirmé par
user_notice-confirmed-at = Confirmé le
user_notice-waiting = Avis pas encore remis
user_notice-delivered = Avis remis
user_notice-undeliverable = Avis impossibles à remettre
user_notice-skipped = Utilisateurs dont le compte est inconnu
user_notice-kept-until = Fichiers conservés jusqu'au
user_notice-stopped = Un avis confirmé a été arrêté. Votre service l'a peut-être déjà récupéré : demandez immédiatement à ses exploitants de ne pas le remettre.
user_notice-message = Ce que lira l'utilisateur
user_notice-message-hint = Votre service reçoit ce texte en anglais, en français et en allemand, et choisit la langue de l'utilisateur. Chaque texte ne cite que les types de données approuvés pour le compte concerné, que celui-ci en ait eu ou non.
user_notice-unnamed = Utilisateurs trouvés par une recherche
user_notice-subject = Objet
user_notice-text = Texte
user_notice-list-hint = Le bureau ne connaît les utilisateurs trouvés par une recherche que sous un pseudonyme. Ajoutez un export des comptes de votre service, à raison d'un par ligne ou en CSV avec une colonne « account ». La liste n'est pas conservée.
user_notice-anyway = Informer quand même les autres utilisateurs
user_notice-missing = Choisissez une liste qui contient le compte de chaque utilisateur. Rien n'a été confirmé.
user_notice-unreadable = Choisissez un fichier texte, ou un fichier CSV avec une colonne « account », enregistré en UTF-8. Ce fichier est illisible, et rien n'a été confirmé.
user_notice-check = Un avis remis ne peut pas être retiré
user_notice-checked = J'ai vérifié qu'aucune injonction, prolongation ou loi n'interdit d'informer ces utilisateurs
user_notice-check-error = Confirmez que rien n'interdit d'informer les utilisateurs
user_notice-confirm = Confirmer l'avis
user_notice-extend = Prolonger le secret
user_notice-extend-hint = Si l'autorité prolonge le secret, notez-le ici. Les avis qui n'ont pas été remis sont arrêtés, et devront ensuite être confirmés de nouveau.
user_notice-last-day = Dernier jour du secret
user_notice-last-day-hint = L'injonction reste secrète jusqu'à la fin de ce jour dans tous les fuseaux horaires.
user_notice-last-day-error = Saisissez un jour des dix prochaines années
user_notice-basis = Décision
user_notice-basis-hint = La juridiction, la date et la référence de la décision qui prolonge le secret.
user_notice-basis-error = Indiquez la décision, en 1 024 octets au plus
user_notice-recorded-by = Noté par
user_notice-cancelled-by = Annulé par
user_notice-cancel = Annuler une prolongation
user_notice-cancel-hint = Ne le faites que si elle a été notée par erreur ou si l'autorité l'a levée. Notez d'abord la prolongation correcte.
user_notice-extension = Prolongation jusqu'au
user_notice-extension-error = Choisissez la prolongation à annuler

## user_notice, stage: The name and the meaning of each stage.

user_notice-stage-not-owed = Aucun avis
user_notice-stage-not-owed-meaning = Aucune donnée n'a été communiquée à une autorité.
user_notice-stage-by-authority = Ne pas informer l'utilisateur
user_notice-stage-by-authority-meaning = Pour ce type d'injonction, cela incombe à l'autorité d'émission.
user_notice-stage-secret = Encore secret
user_notice-stage-secret-meaning = Personne ne peut informer l'utilisateur. La tâche apparaîtra dans la liste à la fin du secret.
user_notice-stage-due = À confirmer
user_notice-stage-due-meaning = Le bureau ne connaît aucun secret encore en vigueur. L'avis ne part qu'après votre confirmation.
user_notice-stage-confirmed = Confirmé
user_notice-stage-confirmed-meaning = Votre service peut maintenant récupérer l'avis et le remettre.
user_notice-stage-reported = À clore
user_notice-stage-reported-meaning = Plus aucun avis n'attend votre service.
user_notice-stage-settled = Clos
user_notice-stage-settled-meaning = Une personne a déclaré que les utilisateurs ont été informés, ou peuvent l'être.
user_notice-stage-other = En cours
user_notice-stage-other-meaning = Personne n'est informé tant qu'une demande de cette injonction est en cours.

## waiting: The texts for finding an order's authority, and for an order whose authority waits to be
## registered.

waiting-authority-name = Nom de l'autorité
waiting-validator-name = Nom de l'autorité de validation
waiting-search-hint = Saisissez quelques mots de son nom. La liste ci-dessous propose alors les 20 résultats les plus proches.
waiting-not-registered = Une autorité qui ne figure pas encore au registre
waiting-not-at-desk = L'autorité n'est pas active dans le registre. Demandez son inscription au collège des droits fondamentaux, puis choisissez-la ici. Votre saisie reste enregistrée.
waiting-not-in-effect = L'inscription de l'autorité n'est pas en vigueur dans le registre de { $jurisdictions }. D'ici là, les approbateurs refuseraient l'injonction. Votre saisie reste enregistrée.
waiting-meanwhile = En attendant : conserver les données et écrire à l'autorité
waiting-title = En attendant l'inscription de l'autorité
waiting-intro = L'inscription d'une autorité demande deux personnes et un jour. L'injonction reste sur votre liste, et son délai court.
waiting-preserve = Conserver les données de notre propre initiative
waiting-preserve-hint = La conservation n'est pas faite au nom de l'autorité. Elle protège aussitôt les données, puis les examinateurs se prononcent. Saisissez-la d'abord, et la lettre la mentionnera.
waiting-placed = La conservation a été saisie. Elle protège les données en attendant la décision des examinateurs.
waiting-no-accounts = Aucun compte n'est enregistré sur la page de l'injonction. Rien ne peut donc être conservé.
waiting-only-accounts = Un numéro de téléphone ou une adresse IP exige une recherche, qui n'est possible qu'après l'inscription de l'autorité.
waiting-basis = Notre propre décision, en attendant l'inscription de l'autorité d'une injonction
waiting-letter = Lettre à l'autorité
waiting-no-address = Le bureau ne peut pas envoyer cette lettre par e-mail, faute d'adresse inscrite ou de service de messagerie. Téléchargez-la et envoyez-la à une adresse tirée d'un annuaire officiel. N'utilisez jamais une adresse figurant dans l'injonction ou dans son e-mail.

## confirmation: The page on which a clerk confirms a preservation to its authority.

confirmation-title = Confirmer la conservation
confirmation-waiting = Une conservation attend encore l'accord d'un membre d'un comité et protège les données d'ici là. Vous pourrez envoyer la confirmation après sa décision.
confirmation-intro = La lettre indique ce qui est conservé en ce moment. Envoyez-la de nouveau si la conservation est prolongée ou corrigée.
confirmation-sent = J'ai envoyé la lettre par un autre moyen
confirmation-unprotected = Certaines données ne sont peut-être pas conservées pour : { $subjects }. La lettre l'indique.

## referral
referral-title = Pourquoi le collège est saisi
referral-protected = Lors de la saisie, il a été constaté que la personne bénéficie d'une protection particulière : { $group }.
referral-refused = Le collège a refusé une demande antérieure concernant cette personne le { $day } ({ $authority }, { $reference }). Son motif : { $reasons }.
referral-conduct = L'injonction la décrit ainsi : « { $conduct } ».
referral-objected = Un membre d'un comité, { $who }, a émis une objection : { $reason }.
referral-taken-back = { $who } a retiré cette objection.
referral-vote = Un membre du collège a voté le refus. Le collège doit donc encore décider. Le motif de ce membre : { $reason }.
referral-ended-order = Au sujet de l'injonction saisie le { $entered }, { $who } { $states } ({ $at }).
referral-ended = Une injonction de la même affaire a été retirée, annulée, contestée ou n'a pas été validée à temps. Vérifiez que celle-ci est toujours en vigueur.
referral-offence = L'infraction porte sur des propos ou sur la politique, ou bien les règles soumettent au collège toutes les affaires de ce type ou de cet État.
referral-emergency = L'injonction invoque une urgence. Vérifiez s'il s'agit de la première injonction de son signataire, et si seul un appel la confirme.
referral-person = La personne bénéficie d'une protection particulière, par exemple comme journaliste ou avocat, ou bien le collège a refusé une demande antérieure la concernant.
referral-lacks-order = L'injonction et les constats faits lors de la saisie ne sont pas lisibles ici. Il peut donc y avoir d'autres motifs. Demandez à un membre d'un comité de vous les montrer.
referral-lacks-requests = Les demandes antérieures n'ont pas toutes pu être lues. Le collège en a peut-être refusé une autre concernant cette personne.
referral-unknown = Les motifs ne peuvent pas être lus pour le moment. Renseignez-vous auprès d'un membre d'un comité avant de décider.
referral-disputes = Objections et votes du collège
