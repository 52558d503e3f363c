### Les lettres, réponses et formulaires destinés aux autorités, et l'avis à l'utilisateur.
### Le fichier anglais explique où chaque texte apparaît, et quelles valeurs il contient.

## annex: The annex of an answer: what was looked up, the records of each account, and a certificate
## of authenticity.

annex-account = Compte
annex-data = Données
annex-stored = Stockage (UTC)
annex-files-certified = Ces fichiers contiennent les mêmes données. Leur empreinte SHA-256 révèle toute modification.
annex-may-be-incomplete = Ces données peuvent être incomplètes ou périmées. Les remarques de notre lettre en donnent la raison et font partie de cette attestation.
annex-escapes = Les caractères que ce document ne peut pas afficher sont remplacés par leur point de code Unicode entre crochets. Les fichiers records.csv et records.json contiennent les caractères d'origine.
annex-as-of-utc = Situation au (UTC)
annex-period-searched-utc = Période examinée (UTC)
annex-records = Résultats
annex-none = aucun
annex-none-readable = aucun lisible
annex-may-be-unreadable = Là où le tableau indique « aucun lisible », de telles données peuvent figurer parmi celles que nous n'avons pas pu lire.
annex-where-table-says-none = { $search } n'a trouvé aucune donnée de ce type là où le tableau indique « aucun ».
annex-matched-logins = Autres données, par lesquelles notre recherche a trouvé un compte : { $count }.
annex-found-by = Trouvé par :
annex-service-gave-times-phone = Les dates d'un numéro proviennent de notre service. Sa période d'enregistrement est connue à la minute près.
annex-value-after-possible-error = La valeur qui suit ± est l'erreur possible de l'horloge, telle que notre service l'a indiquée.
annex-defaults = « tcp » et « connexion » étaient aussi, pour les données anciennes, nos valeurs par défaut si notre service n'indiquait pas le protocole ou l'événement.
annex-stretches = Une ligne avec « dernière de » indique la première et la dernière d'autant de données d'une adresse. Elle n'établit pas d'utilisation entre les deux, et les lignes peuvent se chevaucher. Les fichiers contiennent chaque donnée.
annex-last-of = dernière de { $count }
annex-phone-number = Numéro
annex-from-utc = Enregistré depuis (UTC)
annex-or-earlier = { $minute } ou avant
annex-last-confirmed-utc = Dernier signalement dans cette annexe (UTC)
annex-until-utc = Enregistré jusqu'au (UTC)
annex-last-confirmation = dernier signalement :
annex-ip-address = Adresse IP
annex-time-utc = Heure (UTC)
annex-source-port = Port source
annex-protocol = Protocole
annex-event = Événement
annex-certificate-of-authenticity = Attestation d'authenticité
annex-number-of-records = Nombre de données :
annex-request-in-our-log = Demande dans notre journal :
annex-provider = Fournisseur :
annex-i-certify-the-following = J'atteste ce qui suit :
annex-place-and-date = Lieu et date :
annex-file = Fichier
annex-kind-label-ip = Adresses IP
annex-kind-label-phone = Numéro enregistré
annex-kind-label-phone-phone-numbers = Numéros de téléphone
annex-order-issued-on = Injonction émise le
annex-legal-basis = Base légale :
annex-period-ordered = Période demandée :
annex-all-on-record = toutes les données enregistrées
annex-period-considered-utc = Période retenue (UTC) :
annex-account-not-known = Compte inconnu
annex-continued = suite

## annex_iii: Annex III of Regulation (EU) 2023/1543. The English and French texts are those of the
## Official Journal (© European Union, https://eur-lex.europa.eu). The German text is a translation
## of them, and may differ from the official one.

annex_iii-title = INFORMATIONS CONCERNANT L'IMPOSSIBILITÉ D'EXÉCUTER UN EPOC/EPOC-PR
annex_iii-annex = Annexe III du règlement (UE) 2023/1543
annex_iii-not-applicable = sans objet
annex_iii-section-a = SECTION A : Certificat concerné
annex_iii-section-b = SECTION B : Autorité ou autorités concernées
annex_iii-section-c = SECTION C : Destinataire de l'EPOC/EPOC-PR
annex_iii-section-d = SECTION D : Raisons de la non-exécution
annex_iii-section-e = SECTION E : Obligations en conflit découlant du droit d'un pays tiers
annex_iii-section-f = SECTION F : Demande d'informations supplémentaires/d'éclaircissements
annex_iii-section-g = SECTION G : Conservation des données
annex_iii-section-h = SECTION H : Coordonnées de l'établissement désigné/du représentant légal du fournisseur de services
annex_iii-certificate-concerned = Les informations suivantes concernent :
annex_iii-certificate-production = un certificat d'injonction européenne de production (EPOC)
annex_iii-certificate-preservation = un certificat d'injonction européenne de conservation (EPOC-PR)
annex_iii-authorities-issuing-authority = Autorité d'émission
annex_iii-authorities-file-number-issuing = Numéro du dossier de l'autorité d'émission
annex_iii-authorities-if-applicable-validating = Le cas échéant, autorité de validation
annex_iii-authorities-if-applicable-file = Le cas échéant, numéro du dossier de l'autorité de validation
annex_iii-authorities-date-issue-epoc = Date d'émission de l'EPOC/EPOC-PR
annex_iii-authorities-date-receipt-epoc = Date de réception de l'EPOC/EPOC-PR
annex_iii-authorities-if-applicable-enforcing = Le cas échéant, autorité chargée de la mise en œuvre
annex_iii-authorities-if-available-file = Numéro du dossier de l'autorité chargée de la mise en œuvre, s'il est disponible
annex_iii-addressee-addressee-epoc-epoc = Destinataire de l'EPOC/EPOC-PR
annex_iii-addressee-file-number-addressee = Numéro du dossier du destinataire
annex_iii-point-a = a) L'EPOC/EPOC-PR ne peut pas être exécuté ou ne peut pas être exécuté dans le délai spécifié pour la ou les raisons suivantes :
annex_iii-point-b = b) Veuillez préciser les raisons de la non-exécution visée au point a) et, si nécessaire, indiquez et expliquez toute raison autre que celles énumérées au point a) :
annex_iii-other-reason = Autre raison, non énumérée au point a) :
annex_iii-reasons-it-is-incomplete = il est incomplet
annex_iii-reasons-contains-manifest-errors = il contient des erreurs manifestes
annex_iii-reasons-does-not-contain = il ne contient pas suffisamment d'informations
annex_iii-reasons-does-not-concern = il ne concerne pas des données stockées par le fournisseur de services ou pour le compte de celui-ci au moment de la réception de l'EPOC/EPOC-PR
annex_iii-reasons-other-reasons-de = autres motifs d'impossibilité de fait due à des circonstances qui ne sont pas imputables au destinataire ou au fournisseur de services au moment de la réception de l'EPOC/EPOC-PR
annex_iii-reasons-european-production-order = l'injonction européenne de production/l'injonction européenne de conservation n'a pas été émise ou validée par une autorité d'émission mentionnée à l'article 4 du règlement (UE) 2023/1543
annex_iii-reasons-european-production-order-obtain-traffic = l'injonction européenne de production visant à obtenir des données relatives au trafic qui ne sont pas demandées à la seule fin d'identifier l'utilisateur telles qu'elles sont définies à l'article 3, point 10), du règlement (UE) 2023/1543, ou visant à obtenir des données relatives au contenu, a été émise pour une infraction qui n'est pas visée à l'article 5, paragraphe 4, du règlement (UE) 2023/1543
annex_iii-reasons-service-not-covered = le service n'est pas couvert par le règlement (UE) 2023/1543
annex_iii-reasons-data-requested-protected = les données demandées sont protégées par des immunités ou des privilèges accordés en vertu du droit de l'État chargé de la mise en œuvre, ou les données demandées sont couvertes par des règles relatives à la détermination ou à la limitation de la responsabilité pénale liées à la liberté de la presse ou à la liberté d'expression dans d'autres médias qui empêchent l'exécution de l'injonction européenne de production ou de l'injonction européenne de conservation
annex_iii-reasons-compliance-european-production = le respect de l'injonction européenne de production entrerait en conflit avec le droit applicable d'un pays tiers. Veuillez également compléter la section E.
annex_iii-conflict-title-law-third = intitulé du ou des actes juridiques du pays tiers
annex_iii-conflict-applicable-statutory-provision = disposition(s) légale(s) applicable(s) et texte de la ou des dispositions pertinentes
annex_iii-conflict-explain-why-law = veuillez expliquer pourquoi le droit est applicable en l'espèce
annex_iii-conflict-explain-why-consider = veuillez expliquer pourquoi vous estimez qu'il y a conflit en l'espèce
annex_iii-conflict-explain-link-between = veuillez expliquer le lien entre le fournisseur de services et le pays tiers en question
annex_iii-conflict-possible-consequences-addressee = conséquences possibles du respect de l'injonction européenne de production pour le destinataire, y compris les sanctions auxquelles il s'expose
annex_iii-conflict-any-relevant-additional = toute information supplémentaire pertinente
annex_iii-interests-nature-conflicting-obligation = nature de l'obligation en conflit, y compris l'intérêt protégé par le droit du pays tiers :
annex_iii-interests-fundamental-rights-individuals = droits fondamentaux des particuliers
annex_iii-interests-fundamental-interests-third = intérêts fondamentaux du pays tiers liés à la sécurité et à la défense nationales
annex_iii-interests-other-interests = autres intérêts
annex_iii-further = Des informations supplémentaires sont requises de la part de l'autorité d'émission afin que l'EPOC/EPOC-PR soit exécuté :
annex_iii-preservation-the-requested-data = Les données demandées :
annex_iii-preservation-being-preserved-until = ont été conservées jusqu'à ce que les données soient produites, ou jusqu'à ce que l'autorité d'émission ou, le cas échéant, l'autorité chargée de la mise en œuvre, indique qu'il n'est plus nécessaire de conserver ni de produire les données, ou jusqu'à ce que l'autorité d'émission fournisse les informations nécessaires pour permettre de circonscrire les données à conserver/produire
annex_iii-preservation-not-being-preserved = n'ont pas été conservées (cela ne devrait s'appliquer qu'à titre exceptionnel, par exemple si le fournisseur de services ne détient pas les données à la réception de la demande ou ne peut pas suffisamment identifier les données demandées)
annex_iii-tick-one = (cocher une case)
annex_iii-contact-name-designated-establishment = Nom de l'établissement désigné/du représentant légal du fournisseur de services
annex_iii-contact-name-contact-person = Nom du point de contact
annex_iii-contact-post-held = Poste occupé
annex_iii-contact-address = Adresse
annex_iii-contact-tel-no = Numéro de téléphone
annex_iii-contact-fax-no = Numéro de télécopieur
annex_iii-contact-email = Adresse électronique
annex_iii-contact-name-authorised-person = Nom de la personne autorisée
annex_iii-contact-date = Date
annex_iii-signature = Signature ou cachet

## attribution: Explains what links an account to an IP address in an order.

attribution-same = même port
attribution-different = port différent
attribution-port-not-compared = port non comparé
attribution-same-same-second = même seconde
attribution-same-minute = même minute
attribution-within-error = dans la marge d'erreur de l'horloge
attribution-different-different-time = heure différente
attribution-not-ordered = heure non comparée
attribution-warning-same = Ce compte a utilisé le port indiqué dans votre injonction, mais nos données n'établissent pas qu'il l'a fait à l'heure indiquée.
attribution-warning-different = Le port de chacune de ces utilisations diffère de celui de votre injonction. Ce compte peut appartenir à une autre personne ayant utilisé la même adresse.
attribution-port-not-shown = Cette réponse n'établit pas que ce compte a utilisé un port indiqué dans votre injonction. Le compte peut appartenir à une autre personne ayant utilisé la même adresse.
attribution-port-not-stored = Lorsque le port source est indiqué comme inconnu, notre service n'en a enregistré aucun pour cette utilisation.
attribution-may-be-forged = Une ou plusieurs utilisations de cette adresse par ce compte sont peut-être falsifiées. Elles ont pu être stockées alors qu'une personne non autorisée était en mesure d'ajouter des données.
attribution-nobody-named = D'autres personnes ont utilisé cette adresse, mais aucune des utilisations que nous avons comparées n'a un port indiqué dans votre injonction. Nous n'attribuons donc cette adresse à personne.
attribution-others-not-named = Les utilisations de cette adresse par d'autres personnes que nous avons comparées ont d'autres ports. Nous ne leur attribuons pas cette adresse.
attribution-others-not-compared = Cette réponse ne compare pas les ports des autres comptes trouvés. L'un d'eux peut avoir utilisé un port indiqué dans votre injonction.
attribution-accounts-with-other-ports = Comptes avec d'autres ports :
attribution-ip-address = Adresse IP
attribution-none-fits = Comptes ayant utilisé cette adresse : { $count }. Nos données n'établissent pas que l'un d'eux l'a utilisée à l'heure et avec le port visés par votre injonction. Nous ne désignons donc personne.
attribution-port = port
attribution-the-whole-minute = toute la minute
attribution-search-looked-address-period = Plusieurs personnes peuvent utiliser une adresse en même temps, et notre recherche ne les a peut-être pas toutes trouvées.
attribution-login-with-another-port = Utilisation avec un autre port :
attribution-further-logins-with-other-ports = Autres utilisations de ce type :
attribution-account = Compte :
attribution-unknown = inconnu
attribution-accounts-found = Comptes trouvés :
attribution-these-answer = Dont dans cette réponse :
attribution-your-order-names = Votre injonction indique :
attribution-these-other-ports = Dont avec d'autres ports :
attribution-do-not-know-port = Nous ne connaissons ni le port ni la seconde de l'utilisation trouvée, car cette donnée est chiffrée et n'a pas été ouverte pour cette réponse. Une injonction portant sur les adresses IP de ce compte à ce moment l'inclurait.
attribution-time-utc = Heure (UTC)
attribution-source-port = Port source
attribution-event = Événement
attribution-compared-with-your-order = Comparaison avec votre injonction
attribution-enclosed-records-further-logins = Les données jointes contiennent d'autres utilisations de cette adresse.

## authenticity: The statements of the certificate of authenticity, and the text that a state adds
## to them.

authenticity-certified-1 = Je suis habilité(e) à faire cette déclaration au nom du fournisseur et je sais comment il conserve ses données.
authenticity-certified-2 = Le fournisseur conserve de telles données dans le cours normal de son activité.
authenticity-certified-3 = Les données de cette réponse sont des copies conformes de celles que le fournisseur a stockées.
authenticity-only-prompt = Pour les données dénombrées au point { $statement }, et pour elles seules, j'atteste en outre, d'après ma connaissance personnelle de l'activité du fournisseur :
authenticity-us-statement-1 = J'ai la garde de ces données, ou je suis qualifié(e) à un autre titre pour les attester.
authenticity-us-statement-2 = J'établis cette attestation aux fins des règles 803(6), 902(11) et 902(12) des Federal Rules of Evidence et de 18 U.S.C. § 3505, dans la mesure où ces textes s'appliquent.
authenticity-us-prompt-records-1 = a) Elles ont été établies au moment des utilisations ou des modifications qu'elles consignent ou peu après, par une personne qui en avait connaissance ou à partir d'informations transmises par une telle personne.
authenticity-us-prompt-records-2 = b) Elles ont été conservées dans le cadre d'une activité commerciale que le fournisseur exerce régulièrement.
authenticity-us-prompt-records-3 = c) L'établissement de telles données était une pratique habituelle de cette activité.
authenticity-us-prompt-records-4 = d) Leurs copies dans cette réponse sont des duplicatas des originaux stockés.
authenticity-us-declaration-1 = À compléter uniquement en cas de signature hors des États-Unis, et seulement si c'est exact : je signe dans le pays suivant, ____________________, et une fausse déclaration dans cette attestation m'exposerait à une sanction pénale selon le droit de ce pays.
authenticity-us-declaration-2 = Je déclare, sous peine de parjure selon le droit des États-Unis d'Amérique, que ce qui précède est véridique et exact. Signé à la date indiquée ci-dessous.

## caveats: The general sentences that say what an answer leaves open.

caveats-deletion = L'absence de résultat ne prouve pas qu'un compte n'a pas existé ou n'a pas été utilisé. La suppression d'un compte ou un effacement peut retirer des données avant la fin de leur durée de conservation.
caveats-deleted-numbers = Nous ne pouvons pas examiner les données supprimées : un compte peut donc avoir eu un numéro que nous ne trouvons plus.
caveats-closed-account = Un compte fermé ou banni peut ne pas avoir de numéro actuel, mais une injonction indiquant une période permet d'obtenir ses anciens numéros si nous les conservons encore.
caveats-newest-only = Si plusieurs ressorts admettent une injonction, seule la plus récente de leurs adresses compte comme la dernière, et les autres peuvent en avoir de plus anciennes.
caveats-no-inference = Ces précisions figurent dans toute réponse de ce type et n'indiquent pas si l'un de ces cas s'est produit.
caveats-kinds = Nous ne répondons ici que pour les numéros de téléphone et les adresses IP.
caveats-not-included = Les données supprimées ou retirées ne sont pas incluses.

## date: Dates.

date-written = { $day ->
    [1] 1er { $month } { $year }
   *[other] { $day } { $month } { $year }
}

date-month-january = janvier
date-month-february = février
date-month-march = mars
date-month-april = avril
date-month-may = mai
date-month-june = juin
date-month-july = juillet
date-month-august = août
date-month-september = septembre
date-month-october = octobre
date-month-november = novembre
date-month-december = décembre

## denial: The subject of a sentence which says that nothing was found. It is the `$search` of other texts.

denial-search-of = Notre recherche du { $minute } UTC
denial-search = Notre recherche

## doubt: States a reported end of a phone number that the provider does not rely on, and why.

doubt-mark-unconfirmed = fin signalée pour le { $minute } (non confirmée)
doubt-mark-unmatched = fin possible signalée pour le { $minute } (concerne peut-être un autre numéro)
doubt-mark-other = fin signalée pour le { $minute } (peut-être falsifiée)
doubt-ended-latest = {" "}; enregistré au plus tard jusqu'au { $minute }
doubt-reservation-unconfirmed = Notre service a signalé que ce compte a abandonné un numéro de téléphone ou a déménagé le { $minute } UTC. Ce signalement est en attente de confirmation, car nous en avons reçu un nombre inhabituel. Il se peut que le compte n'ait plus eu ce numéro depuis lors.
doubt-reservation-unmatched = Notre service a signalé que ce compte a abandonné ou avait un numéro de téléphone le { $minute } UTC. Nous ne pouvons pas établir quel numéro ce signalement concerne. Il se peut que le compte n'ait plus eu ce numéro depuis lors.
doubt-reservation-other = Nous avons reçu un signalement selon lequel ce compte a abandonné ou remplacé un numéro de téléphone, ou a déménagé, le { $minute } UTC. Il est peut-être falsifié, car une personne non autorisée a pu être en mesure d'envoyer de tels signalements au moment de sa réception. Nous ne savons pas si le compte a eu ce numéro depuis lors.

## elsewhere: A later confirmation of a phone number in another jurisdiction.

elsewhere-confirmed-again = un numéro a de nouveau été signalé pour le { $minute }
elsewhere-may-be-forged = { $minute } (peut-être falsifié)
elsewhere-ended-at-the-latest = { $confirmation } ; enregistré au plus tard jusqu'au { $minute }
elsewhere-may-have-lost-number = Notre service a de nouveau signalé un numéro de ce compte pour le { $minute }. Il se peut que le compte n'ait plus eu ensuite le numéro indiqué dans votre injonction.
elsewhere-stored-late = Un signalement ultérieur d'un numéro est daté d'avant la période, mais a été stocké à la date de l'injonction ou plus tard. Nous n'avons donc pas écarté ce compte.
elsewhere-not-asked = Nous n'avons pas pu demander dans tous les autres ressorts si un numéro a de nouveau été signalé pour le compte.
elsewhere-period-not-checked = Nous n'avons pas pu vérifier tous les signalements concernant ce compte. Il se peut qu'il ait obtenu ou abandonné ce numéro plus tôt qu'indiqué.
elsewhere-holder-not-checked = Que notre recherche ait mené à un compte ne prouve pas qu'il avait ce numéro pendant la période, car nous n'avons pas pu vérifier si un numéro avait été signalé pour lui dans une autre juridiction.
elsewhere-former-holder = Un compte était enregistré avec le { $number }, mais notre service a de nouveau signalé un numéro de ce compte pour le { $minute }, avant la période visée par votre injonction. Nous ne pouvons donc pas affirmer qu'il avait ce numéro pendant cette période, et ne le désignons pas.

## failed_rule: Explanations and remedies that several rules share.

failed_rule-nothing = {""}
failed_rule-contact-us = Veuillez prendre contact avec nous, afin que nous puissions vérifier les coordonnées de votre autorité.
failed_rule-excluded = En vertu de nos règles de communication des données, nous ne communiquons pas de données pour l'infraction visée par l'injonction, quelle que soit la peine encourue.

## failed_rule, new: The explanation and the remedy for each rule.

failed_rule-r01 = Votre autorité n'est pas actuellement enregistrée auprès de nous pour ce type d'injonction.
failed_rule-r01-accept-orders-only = Nous n'acceptons que les injonctions d'une autorité enregistrée dont nous pouvons vérifier l'identité.
failed_rule-r02 = Elle ne porte pas la signature électronique valable d'une personne enregistrée auprès de nous.
failed_rule-r04-type-order-cannot = Ce type d'injonction ne permet pas d'obtenir la catégorie de données demandée.
failed_rule-r04-please-use-type = Veuillez recourir au type d'injonction que la loi prévoit pour ces données.
failed_rule-r05-according-records-authority = Selon nos informations, votre autorité ne peut pas ordonner la production de cette catégorie de données en la qualité indiquée dans l'injonction.
failed_rule-r05-please-order-issued = Veuillez faire émettre l'injonction par une autorité compétente, ou nous signaler si nos informations sont inexactes.
failed_rule-r06 = Nous n'avons pas enregistré de validation de votre injonction par une autorité compétente.
failed_rule-r06-could-not-confirm = Nous n'avons pas pu vérifier que l'autorité de validation désignée dans l'injonction l'a validée.
failed_rule-r06-please-send-order = Veuillez nous adresser à nouveau l'injonction, revêtue de la signature électronique de cette autorité.
failed_rule-r07-could-not-verify = Nous n'avons pas pu vérifier la signature de l'injonction : soit ses fichiers ne sont pas ceux qui ont été signés, soit le certificat n'était pas valable à la date de la signature.
failed_rule-r07-please-sign-order = Veuillez signer l'injonction avec un certificat valable et nous l'adresser à nouveau avec tous ses fichiers.
failed_rule-r07 = Nous ne pouvons exécuter une injonction que pendant sa période de validité. Si elle n'indique pas de fin, notre propre pratique est de l'accepter pendant 366 jours.
failed_rule-r10 = L'infraction n'atteint pas le seuil de gravité exigé par la loi pour cette catégorie de données.
failed_rule-r11 = Nous ne communiquons des données que si les faits constituent aussi une infraction tant au lieu de conservation des données qu'à celui de notre établissement. Les faits décrits dans l'injonction ne remplissent pas cette condition.
failed_rule-r13-disclose-data-only = Nous ne communiquons des données que si les faits enfreignent aussi nos conditions d'utilisation. L'injonction ne fait pas apparaître un tel manquement.
failed_rule-r13-if-service-used = Si notre service a été utilisé pour commettre les faits, veuillez préciser de quelle manière.
failed_rule-r13 = L'injonction vise une victime ou un témoin. Nous ne communiquons ces données qu'au sujet d'une personne soupçonnée, poursuivie ou condamnée pour l'infraction.
failed_rule-r15-period-covers-too = La période qu'elle couvre est trop longue.
failed_rule-r15-please-limit-shorter = Veuillez la limiter à une période plus courte.
failed_rule-r16 = Elle vise trop de personnes ou de données.
failed_rule-r17-order-asks-kind = L'injonction demande un type de données, ou une recherche par numéro de téléphone ou par adresse IP, que nous ne pouvons pas fournir pour ce type d'injonction et la finalité indiquée.
failed_rule-r17-please-identify-each = Veuillez désigner chaque personne par son compte et ne demander que les données relevant de ce type d'injonction.
failed_rule-r21-could-not-confirm = Nous n'avons pas pu confirmer cette injonction en tant qu'injonction d'urgence de votre autorité.
failed_rule-r21-if-life-danger = Si une vie est en danger, veuillez nous appeler immédiatement. Dans le cas contraire, veuillez nous adresser une injonction ordinaire.
failed_rule-r22 = Nous n'avons pas enregistré de validation de votre injonction d'urgence dans le délai imparti.

## grounds: States the grounds for a refusal: what exactly is wrong with the order, and on which
## provisions the refusal rests.

grounds-object = Si vous contestez cette appréciation, veuillez nous en indiquer les raisons par écrit, en rappelant notre référence.
grounds-missing-facts = Veuillez décrire les faits reprochés, le lien de chaque personne avec ces faits, et la raison pour laquelle ces données vous sont nécessaires.
grounds-missing-formalities = Veuillez indiquer la base juridique, l'infraction et la peine maximale encourue, et nous adresser à nouveau l'injonction, datée et signée.
grounds-subscriber-data = Une injonction limitée aux données relatives aux abonnés peut être possible.
grounds-unfinished = Nous n'avons pas pu obtenir, dans le délai imparti, toutes les informations et confirmations nécessaires.
grounds-regulation = règlement (UE)
grounds-article = article
grounds-order-of-date = du
grounds-cannot-carry-out-part = Nous ne sommes pas en mesure d'exécuter une partie de votre injonction{ $dated }.
grounds-cannot-carry-out = Nous ne sommes pas en mesure d'exécuter votre injonction{ $dated }.
grounds-quoted-offence = L'injonction décrit l'infraction comme suit : « { $offence } ».
grounds-legal-basis = Base légale :
grounds-regulation-eu-2016-679 = {" "}(règlement (UE) 2016/679, article 6, paragraphe 1)
grounds-duty-of-secrecy = Nous ne pouvons communiquer des données à caractère personnel que dans la mesure où la loi l'exige ou le permet{ $provision }.
grounds-examined-order-under-provisions = Nous avons examiné votre injonction au regard des dispositions qu'elle invoque :
grounds-in-conjunction-with = , en liaison avec l'
grounds-cited-paragraph = , paragraphe { $paragraph }

## heading: The heading of every letter and form: the sender, the authority and the references of
## the order.

heading-greeting = Madame, Monsieur,
heading-closing = Veuillez agréer, Madame, Monsieur, l'expression de notre considération distinguée.
heading-your-reference = Votre référence :
heading-our-reference = Notre référence :
heading-order-received-on = Injonction reçue le
heading-name-and-position = Nom et fonction

## impossibility: The punctuation of the form in Annex III.

impossibility-colon = {" "}:

## letter: The letters about one request.

letter-covered = Cette réponse porte sur les données que nous conservons dans le ressort suivant :
letter-shared-address = Pour certaines adresses IPv4, le port source n'est pas connu. D'autres personnes ont pu utiliser la même adresse au même moment.
letter-may-lack-records = Au moment de notre recherche, une personne non autorisée avait peut-être supprimé ou masqué des données. Cette réponse peut donc être incomplète. Lorsqu'elle indique que nous ne détenons ou n'avons trouvé aucune donnée, cela ne prouve pas qu'il n'en existe aucune.
letter-retracted = Nous avons retiré certaines données enregistrées des types demandés, parce qu'elles se sont révélées erronées. Cette réponse omet de telles données. Cela ne signifie pas que l'une d'elles concernait votre injonction.
letter-undone-late = Nous avions retiré certaines données enregistrées des types demandés, puis nous avons annulé ce retrait. Certaines ont pu être supprimées entre-temps. Cette réponse peut donc être incomplète, et un numéro de téléphone a pu prendre fin plus tôt qu'elle ne l'indique. Cela ne signifie pas que l'une de ces données concernait votre injonction.
letter-retractions-unchecked = L'un de nos systèmes n'a pas répondu lors de la rédaction de cette lettre. Nous n'avons donc pas pu vérifier si des données y ont été perdues, retirées ou rétablies. Cette réponse peut donc être incomplète. Cela ne signifie pas que ce système contient des données concernant votre injonction.
letter-reason = Motif :
letter-records-enclosed = Nombre de données dans la réponse ci-jointe : { $records }. Toutes les heures sont indiquées en UTC.
letter-only-part = Cela ne concerne qu'une partie de votre injonction.
letter-rest-separately = Nous répondons séparément pour le reste.

## letter, subject: The letter's subject line, which also serves as the subject of a message.

letter-subject-refusal = Votre injonction n'est pas exécutée
letter-subject-refusal-of-part = Une partie de votre injonction n'est pas exécutée
letter-subject-questions = Questions concernant votre injonction
letter-subject-answer-to-your-order = Réponse à votre injonction : aucune donnée
letter-subject-no-data-for-part = Réponse à une partie de votre injonction : aucune donnée
letter-subject-possibly-lost = Réponse à votre injonction : aucun résultat, mais perte de données possible
letter-subject-not-searched = Réponse à votre injonction : recherche incomplète
letter-subject-answer = Réponse à votre injonction

## letter, body: The paragraphs of the letter's body.

letter-refusal = Nous n'avons communiqué aucune donnée en réponse à cette injonction.
letter-questions-before-can-carry = Avant de pouvoir exécuter votre injonction, nous avons besoin des précisions suivantes :
letter-questions-until-answer-will = Dans l'attente de votre réponse, nous conservons les données dans la mesure où nous pouvons les identifier.
letter-no-data = Nous avons exécuté votre injonction. { $search } n'a trouvé aucune donnée du type demandé pour les personnes et la période que votre injonction désigne.
letter-no-data-for-part = { $search } n'a trouvé aucune donnée du type demandé pour une partie de votre injonction.
letter-nobody-found = Nous avons exécuté votre injonction. { $search } n'a trouvé, pour la période concernée, aucun compte pour les numéros de téléphone ou les adresses IP que votre injonction désigne. Lorsqu'elle indique un port source, cela vaut pour ce port, et d'autres personnes peuvent avoir utilisé l'adresse.
letter-possibly-lost = { $search } n'a trouvé aucune donnée correspondante parmi celles que nous détenions encore. Nous ne pouvons pas confirmer que nous n'avons jamais détenu de telles données.
letter-answer = Le fichier manifest.json énumère tous les fichiers avec leur empreinte SHA-256.

## limits: The limit that a rule found exceeded.

limits-sentence-at-least = Elle doit être punie d'une peine maximale d'au moins { $years }.
limits-longest-period = Nos propres règles fixent la limite à { $length }.
limits-largest-size = Nos propres règles fixent la limite pour cette injonction à { $size }.
limits-and = {" "}et{" "}
limits-year = an
limits-years = ans
limits-day = jour
limits-days = jours
limits-hour = heure
limits-hours = heures
limits-minute = minute
limits-minutes = minutes
limits-person = personne
limits-persons = personnes
limits-record = enregistrement
limits-records = enregistrements

## links: States what weakens the link between an order's phone number or IP address and an account:
## other accounts that fit, and a linking record that is later than the order or may be forged.

links-chosen = Comptes correspondant aussi bien à { $target } : { $count }. Nos données n'établissent pas lequel est visé par votre injonction.
links-contested = Comptes pouvant correspondre à { $target } : { $count }. D'autres ont aussi utilisé l'adresse, et nos données ne permettent pas d'isoler celui-ci.
links-successive = Comptes ayant eu { $target } l'un après l'autre, et ayant pu l'avoir pendant la période : { $count }. Les données d'un compte peuvent dater d'un moment où il n'avait pas ce numéro.
links-rivals = Autres comptes ne correspondant à { $target } que par des données stockées à la date de l'injonction ou plus tard, ou peut-être falsifiées : { $count }.
links-uncounted-rivals = D'autres données correspondent à { $target }, mais ont été stockées à la date de l'injonction ou plus tard ou sont peut-être falsifiées. Elles peuvent appartenir à un autre compte.
links-shared = Des données de plusieurs ressorts contiennent { $target }. Elles n'établissent pas quel compte est visé par votre injonction.
links-missing-search = Notre recherche dans un autre ressort n'a pas eu lieu ou n'a pas abouti. Un compte peut y correspondre mieux à { $target }.
links-unnamed-late = Une donnée qui rattache { $target } à un compte a été stockée à la date de l'injonction ou plus tard.
links-unnamed-suspect = Une donnée qui rattache { $target } à un compte est peut-être falsifiée. Elle a pu être stockée alors qu'une personne non autorisée était en mesure d'ajouter des données.
links-unnamed-end = Selon un signalement, un compte auquel { $target } a mené a abandonné ou avait un numéro de téléphone avant la fin de la période. Ce signalement est en attente de confirmation, a pu être falsifié ou concerne peut-être un autre numéro. Il se peut que le compte n'ait plus eu ce numéro.
links-after-order = Une donnée qui rattache { $target } au compte { $account } a été stockée le { $stored } UTC, { $issued }.
links-ignored-end = Un signalement selon lequel le compte { $account } a abandonné ou remplacé le { $target }, ou a déménagé, avant la période a été stocké le { $stored } UTC, { $issued }. Nous n'avons donc pas écarté ce compte.
links-since-time = après l'émission de l'injonction ({ $time } UTC)
links-since-date = à la date de l'injonction ({ $date }) ou plus tard
links-unnamed-ignored-end = Un signalement selon lequel un compte a abandonné ou remplacé le { $target }, ou a déménagé, avant la période a été stocké à la date de l'injonction ou plus tard. Nous n'avons donc pas écarté ce compte.
links-suspect = Une donnée qui rattache { $target } au compte { $account } est peut-être falsifiée. Elle a pu être stockée alors qu'une personne non autorisée était en mesure d'ajouter des données.

## loss: Tells an authority that a restore or a recovery may have lost data that concern its order.

loss-lost = À la suite d'une défaillance de nos systèmes, nous avons peut-être perdu des données qu'ils ont stockées { $times } (UTC). Ces données peuvent aussi concerner des dates antérieures. Cette réponse peut donc être incomplète. Lorsqu'elle indique que nous ne détenons ou n'avons trouvé aucune donnée, cela ne prouve pas qu'il n'en a existé aucune.
loss-deletions = Une suppression a également pu être perdue, de sorte que cette réponse peut contenir des données qui avaient été supprimées.
loss-numbers = Un nouveau numéro de téléphone, ou la fin d'un numéro, peut figurer parmi les données perdues. Le début et la fin d'un numéro sont donc incertains, et le compte n'avait peut-être plus un numéro indiqué.
loss-searches = Notre recherche d'un numéro de téléphone ou d'une adresse IP a pu manquer un compte, ou aboutir au mauvais compte.
loss-between = entre
loss-and = et

## order: The letter that answers a whole order.

order-port = port
order-title = Réponse à votre injonction
order-partial-title = Réponse partielle à votre injonction
order-opening = Nous répondons comme suit à votre injonction, pour chaque compte, numéro de téléphone et adresse IP qu'elle désigne :
order-column-target = Identifiant
order-column-result = Résultat
order-column-details = Précisions
order-partial = Cette réponse est partielle. Nous vous écrirons de nouveau au sujet des identifiants en cours de traitement. Ce statut n'indique ni si nous détenons des données à leur sujet, ni où.
order-some-places = Cette réponse ne porte que sur certains des ressorts dans lesquels nous conservons des données. Elle n'indique pas si nous en détenons dans les autres.
order-coverage = Chaque ligne qui désigne un ressort ne porte que sur les données que nous y conservons. Elle ne dit rien des autres ressorts.
order-only-last-address = Nous n'indiquons que la dernière adresse. D'éventuelles utilisations antérieures nécessitent une injonction indiquant une période.
order-part-of-period = Cette réponse ne porte que sur une partie de la période retenue. L'annexe indique la partie que nous avons examinée.
order-period-end = Chaque période exclut sa fin. Cette réponse ne va pas au-delà de la période retenue.
order-unsearched-before = Votre injonction demande toutes les données enregistrées. Notre politique limite la période d'une injonction, et nous n'avons donc pas examiné la période antérieure au { $start } UTC. Cette réponse n'indique pas s'il existe des données plus anciennes. Une autre injonction peut viser une période antérieure.
order-on-record = Une date signalée ne montre pas que le numéro a alors été vérifié. Un numéro reste enregistré jusqu'à ce que notre service signale sa fin, un autre numéro, la suppression du compte ou un déménagement dans un autre ressort. Le compte a pu l'avoir avant, le perdre plus tôt ou le garder après un déménagement.
order-spelling = Nous avons recherché chaque compte tel qu'il est orthographié dans le tableau. Notre réponse ne porte pas sur les comptes dont le nom est voisin.
order-refusal = Motifs du refus
order-no-inference = Nous indiquons un refus pour chaque identifiant qu'il pourrait concerner. Il n'indique ni si nous détenons des données à son sujet, ni où.
order-package-opening = Nous répondons comme suit à votre injonction :
order-left-out = Votre injonction désigne aussi les éléments suivants, sur lesquels cette réponse ne porte pas :
order-note = Remarque { $number } :
order-note-applies = La remarque { $numbers } s'applique aussi.
order-notes-apply = Les remarques { $numbers } s'appliquent aussi.
order-partial-search = Notre recherche n'a peut-être pas porté sur toutes les données concernées, et un compte a donc pu nous échapper.
order-results-for = Résultats pour { $account } :
order-results-above = Les résultats pour { $account } figurent ci-dessus.
order-number = Numéro de téléphone :
order-confirmed = Signalé pour le { $first }
order-confirmed-again = Signalé pour le { $first } ; en dernier lieu dans cette annexe pour le { $last }
order-until = enregistré dans le ressort { $place } jusqu'au { $end }
order-at-least-until = enregistré dans le ressort { $place } au moins jusqu'au { $end }
order-end = terme { $end }
order-no-number = { $search } n'a trouvé aucun numéro de téléphone dans le ressort { $place } pour la période de l'annexe { $annex }.
order-no-current-number = { $search } n'a trouvé aucun numéro de téléphone actuel dans le ressort { $place }.
order-address = Adresse IP :
order-latest-use = Dernière utilisation dans cette annexe : { $login }.
order-matching-use = Utilisation correspondante : { $login }.
order-closest-use = Utilisation la plus proche : { $login }.
order-further-addresses = Autres adresses IP dans l'annexe : { $count }.
order-no-address = { $search } n'a trouvé aucune adresse IP dans le ressort { $place } pour la période de l'annexe { $annex }.
order-annex = Annexe { $annex } : données conservées dans le ressort { $place }
order-annexes = Chaque annexe se termine par une attestation d'authenticité. Les fichiers qui y sont énumérés contiennent les mêmes données et ne font pas partie de ce document. Toutes les heures sont indiquées en UTC.
order-disclosed = Compte : { $accounts }. Données conservées dans le ressort { $place } : { $count }. Voir l'annexe { $annex }.
order-doubtful = Nos données ne prouvent pas qu'il s'agit de l'utilisateur visé par votre injonction.
order-leads-to-account = Notre recherche a mené à un compte, dont nous avons recherché les données demandées.
order-leads-to-accounts = Comptes correspondants : { $count }. Nous avons recherché les données de chacun. Ce qui suit vaut pour ceux que nous ne désignons pas.
order-not-enclosed = Le résultat de notre recherche n'est pas joint à cette lettre. Si vous ne l'avez pas reçu dans une autre réponse, veuillez nous le demander.
order-unassigned = L'annexe { $annex } contient des données que nous n'avons pu rattacher à aucun identifiant de votre injonction. Nous ne pouvons pas dire si elles concernent celui-ci.
order-unreadable = Aucune des données que nous avons pu lire pour l'annexe { $annex } ne donne de résultat pour cet identifiant.
order-unreadable-records = { $count ->
    [one] Notre recherche a trouvé un enregistrement qui n'a pas pu être lu, car le déchiffrement a échoué.
   *[other] Notre recherche a trouvé { $count } enregistrements qui n'ont pas pu être lus, car le déchiffrement a échoué.
}
order-unreadable-effect = Cette réponse est donc incomplète, et tout résultat de cette recherche peut en être affecté. Lorsqu'elle indique que nous n'avons trouvé aucune donnée, cela ne prouve pas qu'il n'en existe aucune.
order-open = Nous n'avons pas terminé le traitement de cet identifiant.
order-refused = Nous n'exécutons pas l'injonction pour cet identifiant. Voir les motifs ci-dessous.
order-rest-refused = Pour le surplus, nous n'exécutons pas l'injonction pour cet identifiant. Voir les motifs ci-dessous.
order-none-in-annex = { $search } n'a pas trouvé de telles données dans le ressort { $place } pour la période examinée. Voir l'annexe { $annex }.
order-no-data = { $search } n'a pas trouvé de telles données dans le ressort { $place } ({ $kinds } ; { $period } UTC).
order-nobody = { $search } n'a trouvé aucun compte correspondant dans le ressort { $place } pour la période concernée.
order-other-ports = Comptes ayant utilisé cette adresse : { $count }. Aucune de leurs utilisations n'a un port indiqué dans votre injonction. Nous ne désignons donc personne.
order-ambiguous = Comptes correspondants : { $count }. Votre injonction ne permet pas d'en isoler un, et nous ne désignons donc personne.
order-successive-holders = Comptes correspondants : { $count }. Ils ont eu ce numéro l'un après l'autre. Nos règles ne permettent pas qu'un numéro désigne autant de personnes, et nous ne désignons donc personne. Veuillez préciser le moment visé par votre injonction.
order-match-count = Comptes correspondants : { $count }.
order-other-matches = Nous n'avons pas désigné tous les comptes correspondants, et votre injonction peut en viser un autre.
order-shared = Des données de plusieurs ressorts contiennent ce numéro ou cette adresse, et votre injonction ne permet pas d'isoler un compte.
order-none-fits-anywhere = Des données de plusieurs ressorts contiennent cette adresse. Elles n'établissent pas qu'un compte l'a utilisée à l'heure et avec le port visés par votre injonction. Nous ne désignons donc personne.
order-counted-apart = Nous dénombrons les comptes correspondant à { $target } séparément pour chaque ressort.
order-ask-for-time = Veuillez préciser le moment visé par votre injonction.
order-ask-for-port = Veuillez indiquer l'heure à la seconde près et le port source.
order-period-searched = Nous avons recherché cette adresse sur la période { $period } UTC.
order-incomplete = Nous n'avons pu examiner qu'une partie des données du ressort { $place }, voire aucune, et elles ne désignent personne. Nous ne pouvons pas affirmer que nous ne détenons pas ces données.
order-rest-not-searched = Nous n'avons recherché qu'une partie des types de données ou de la période indiqués dans votre injonction, et non le reste.
order-not-searched = Nous n'avons pas recherché les données de cet identifiant. Cela n'indique pas si nous en détenons.
order-stopped-carrying-out-part = Nous avons interrompu l'exécution d'une partie de votre injonction. Si vous avez déjà reçu des données pour cette partie, ne les utilisez pas.

## order, label: The outcome in a few words.

order-label-disclosed = Communiqué
order-label-not-enclosed = Non joint
order-label-open = En cours
order-label-refused = Refusé
order-label-not-held = Non détenu
order-label-no-records = Aucune donnée
order-label-not-attributed = Non attribué
order-label-unreadable = Illisible
order-label-not-searched = Non recherché

## order_letter: The kinds of data that the letter names.

order_letter-phone = numéros de téléphone
order_letter-ip = adresses IP

## order_summary: The summary of an account's records on the first page.

order_summary-semicolon = {" "};
order_summary-port = port

## questions, question: The question that each rule puts to the authority.

questions-r04 = De quel instrument juridique s'agit-il ? Veuillez employer la dénomination prévue par la loi.
questions-r07 = Veuillez nous adresser l'injonction signée elle-même, avec sa date d'émission et sa période de validité.
questions-r08 = Sur quelles dispositions légales l'injonction se fonde-t-elle ?
questions-r09 = Quel est votre numéro de dossier, sur quelle infraction enquêtez-vous et quels faits sont reprochés ?
questions-r10 = De quelle peine maximale l'infraction est-elle punie ?
questions-r13 = Quelle est la qualité de la personne dans l'affaire : suspecte, poursuivie, condamnée, victime ou témoin ?
questions-r14 = Quels comptes l'injonction vise-t-elle exactement ?
questions-r15 = Pour quelle période avez-vous besoin des données ? Pour une adresse IP, il nous faut l'heure exacte avec son fuseau horaire, ainsi que le port source.

## reasons, reason: The reason and the remedy for each refusal code.

reasons-authenticity = Nous n'avons pas pu vérifier que l'injonction émane de votre autorité.
reasons-authenticity-remedy = Si tel est le cas, veuillez nous l'adresser à nouveau par votre canal enregistré, signée par une personne enregistrée auprès de nous.
reasons-invalid-issuing-authority = La loi exige qu'une injonction portant sur ces données soit émise ou validée par une autre autorité.
reasons-invalid-issuing-authority-remedy = Veuillez faire valider votre injonction par une autorité compétente pour cette catégorie de données.
reasons-incomplete = L'injonction ne contient pas toutes les mentions obligatoires.
reasons-incomplete-remedy = Veuillez la compléter et nous l'adresser à nouveau.
reasons-manifest-errors = L'injonction contient une erreur manifeste.
reasons-manifest-errors-remedy = Veuillez la corriger et nous l'adresser à nouveau.
reasons-insufficient-information = Les informations figurant dans l'injonction ne nous permettent pas de l'exécuter.
reasons-insufficient-information-remedy = Veuillez désigner chaque personne aussi précisément que possible, de préférence par son compte. Pour une adresse IP, il nous faut l'heure exacte avec son fuseau horaire, ainsi que le port source.
reasons-service-not-covered = L'injonction porte sur un service ou des données auxquels sa base légale ne s'applique pas.
reasons-service-not-covered-remedy = {""}
reasons-offence-not-covered = L'infraction visée par l'injonction ne justifie pas la communication de ces données.
reasons-offence-not-covered-remedy = {""}
reasons-overbroad = L'injonction demande plus de données que ce qui est nécessaire et proportionné à sa finalité.
reasons-overbroad-remedy = Veuillez la limiter aux personnes, à la période et aux types de données que l'affaire exige.
reasons-not-reachable-use-mla = Pour ces données, nous ne pouvons pas répondre directement à une injonction de votre État.
reasons-not-reachable-use-mla-remedy = Veuillez adresser une demande d'entraide judiciaire.
reasons-conflict-of-law = L'exécution de l'injonction enfreindrait le droit d'un autre État.
reasons-conflict-of-law-remedy = {""}
reasons-immunity-or-privilege = Les données semblent protégées par une immunité ou un privilège.
reasons-immunity-or-privilege-remedy = {""}
reasons-press-or-expression = L'injonction semble porter atteinte à la liberté de la presse ou à la liberté d'expression.
reasons-press-or-expression-remedy = {""}
reasons-political-offence = L'injonction concerne une infraction politique.
reasons-political-offence-remedy = {""}
reasons-fundamental-rights = L'exécution de l'injonction mettrait en danger les droits fondamentaux d'une personne.
reasons-fundamental-rights-remedy = {""}
reasons-ne-bis-in-idem = La personne a déjà été définitivement condamnée ou acquittée pour les mêmes faits.
reasons-ne-bis-in-idem-remedy = {""}
reasons-not-suspect = L'injonction n'indique pas que la personne est suspecte, ce qui est exigé pour ces données.
reasons-not-suspect-remedy = Si tel est le cas, veuillez le préciser dans l'injonction.
reasons-data-not-held = Nous ne détenons pas les données demandées.
reasons-data-not-held-remedy = {""}
reasons-not-found = { $search } n'a pas trouvé les données demandées.
reasons-expired = L'injonction n'est plus valable.
reasons-expired-remedy = Si vous avez toujours besoin des données, veuillez nous adresser une nouvelle injonction.
reasons-de-facto-impossibility = Nous ne pouvons pas exécuter l'injonction, pour une raison qui ne nous est pas imputable.
reasons-de-facto-impossibility-remedy = {""}
reasons-enforcing-authority = L'autorité chargée de l'exécution a invoqué un motif de refus.
reasons-enforcing-authority-remedy = Veuillez prendre contact avec cette autorité.
reasons-duplicate = Nous avons déjà reçu, dans la même affaire, une injonction portant sur ces données.
reasons-duplicate-remedy = Si vous n'avez pas reçu de réponse à cette injonction, ou si la présente la remplace, veuillez nous en informer. Nous n'exécutons plus une injonction qui a été retirée ou annulée, ou qui n'a pas été validée à temps. Si les données vous sont toujours nécessaires, veuillez en émettre une nouvelle.

## record: The details of one record.

record-unknown = inconnu
record-event-login = connexion
record-event-session = session
record-event-message = message
record-at-least = au moins
record-no-end-reported-jurisdiction = aucune fin n'a été signalée dans ce ressort
record-uncertain = {" "}(incertain)

## reservations: The reservations that can apply to one record.

reservations-may-be-forged = Ce résultat est peut-être falsifié. Les données signalées dans l'annexe ont pu être stockées alors qu'une personne non autorisée était en mesure d'en ajouter.
reservations-simultaneous-numbers = Nos données attribuent à ce compte plusieurs numéros de téléphone pour le même moment. Au moins l'un d'eux peut être erroné ou périmé, et nous ne pouvons pas dire lequel.

## retention: Tells an authority that its order reaches back further than records are kept.

retention-addresses = Dans le ressort { $place }, nous conservons les adresses IP pendant { $days }, soit, au moment de notre recherche, depuis le { $day }, { $time } UTC.
retention-ended-numbers = Dans le ressort { $place }, nous conservons un numéro de téléphone pendant { $days } après sa fin, soit, au moment de notre recherche, ceux encore utilisés le { $day }, { $time } UTC, ou depuis.
retention-confirmed-numbers = Dans le ressort { $place }, nous conservons un numéro de téléphone pendant { $days } après sa date signalée, soit, au moment de notre recherche, ceux datés à partir du { $day }, { $time } UTC.
retention-unstated-addresses = Dans le ressort { $place }, nous ne conservons les adresses IP que pendant une durée limitée après leur enregistrement. Elles sont ensuite supprimées.
retention-unstated-numbers = Dans le ressort { $place }, nous ne conservons un numéro de téléphone que pendant une durée limitée après son enregistrement. Il est ensuite supprimé, même si le compte le détient encore.
retention-older = Les données plus anciennes sont supprimées, sauf mesure de conservation.
retention-day = jour
retention-days = jours

## spelling

spelling-look-alike = le caractère d'apparence trompeuse { $code }
spelling-invisible = le caractère invisible { $code }
spelling-ligature = la ligature typographique { $code }
spelling-unreadable = le caractère illisible { $code }
spelling-defanged = le signe de substitution { $signs }
spelling-not-searched = { $target } contient { $character }, ce qui peut provenir d'un copier-coller. Nous n'avons recherché aucune autre graphie. Notre réponse n'indique donc pas si nous détenons des données de la personne visée. Veuillez vérifier la graphie.
spelling-not-preserved = { $target } contient { $character }, ce qui peut provenir d'un copier-coller. Les données enregistrées sous une autre graphie ne sont pas conservées. Veuillez vérifier la graphie.

## storage: States when the records of an answer were stored.

storage-unknown = inconnu
storage-storage-late = stocké plus tard
storage-storage-suspect = peut-être falsifié
storage-start-last-confirmation-end = Le début, la dernière date signalée et la fin d'un numéro de téléphone peuvent provenir d'autres signalements du service du fournisseur. Je n'atteste pas la date à laquelle ceux-ci ont été faits.

## storage, statement: The certificate's statements about when records were stored.

storage-statement-prompt = Données que les systèmes du fournisseur ont stockées au moment de l'utilisation ou de la modification ou peu après, c'est-à-dire dans les deux heures : { $count }.
storage-statement-late = Données stockées ultérieurement, par exemple lors d'une importation depuis un autre système : { $count }. Elles portent la mention « stocké plus tard » dans les tableaux. Leurs dates sont celles que le service du fournisseur a indiquées en les transmettant, et je n'atteste pas qu'elles ont été enregistrées à ces dates.
storage-statement-suspect = Données qui ont pu être stockées alors qu'une personne non autorisée était en mesure d'en ajouter : { $count }. Elles portent la mention « peut-être falsifié » dans les tableaux. Je n'atteste pas qu'elles proviennent du service du fournisseur.
storage-statement-unknown = Données pour lesquelles cette réponse n'établit pas dans quel délai elles ont été stockées : { $count }. Je n'atteste pas qu'elles ont été enregistrées aux dates qu'elles indiquent.

## unsearched: Tells an authority which stored records a search could not look at.

unsearched-phone = des numéros de téléphone signalés pour des dates entre
unsearched-ip = des adresses IP observées entre
unsearched-and = et
unsearched-no-tokens = leur forme de stockage ne permet qu'une consultation par compte
unsearched-keys-due = leur suppression est imminente
unsearched-they-stored-outside-time = leur stockage date d'avant la période couverte par la recherche
unsearched-remedy = Si vous pouvez désigner le compte, veuillez nous adresser une injonction le concernant.
unsearched-could-not-search-some = Nous n'avons pas pu examiner tout ou partie des données suivantes, et un compte a donc pu nous échapper :
unsearched-found-nobody-records-could = Nous n'avons trouvé personne dans les données que nous avons pu examiner. Nous ne pouvons pas affirmer que nous ne détenons pas ces données, car nous n'avons pas pu examiner tout ou partie des données suivantes :

## user_notice: The text that tells a user of an order for their records, with its reason and the
## means of redress (Regulation (EU) 2022/2065, Article 10(5)).

user_notice-subject = Une autorité a demandé des données relatives à votre compte
user_notice-and = {" "}et{" "}

user_notice-body =
    Nous avons reçu l'injonction de fournir des données relatives à votre compte. Elle émane de l'autorité suivante : { $authority } ({ $forum }). Elle porte la référence « { $reference } » et cite la base juridique suivante : { $basis }.

    Après examen, nous avons approuvé la communication des données suivantes, dans la mesure où nous en détenions et où l'injonction les visait : { $kinds }.

    Un recours peut vous être ouvert devant les juridictions de l'État qui a émis l'injonction. Des délais peuvent s'appliquer : consultez rapidement un avocat. Vous pouvez demander ses motifs à l'autorité en indiquant la référence. Vous pouvez aussi saisir votre autorité de protection des données.

user_notice-kind-phone = numéros de téléphone
user_notice-kind-ip = adresses IP

## users: The successive users of one account id.

users-until = { $user } de cet identifiant de compte, jusqu'à sa suppression le { $until } :
users-after = { $user } de cet identifiant de compte, après sa suppression le { $after } :
users-between = { $user } de cet identifiant de compte, entre ses suppressions le { $after } et le { $until } :
users-different-people = L'identifiant d'un compte supprimé peut être réutilisé. Avant et après une suppression, il a pu appartenir à des personnes différentes.
users-user = Utilisateur

## last_address: What was searched for an order for the last IP address.

last_address-heading = Adresse IP, dernière enregistrée dans le ressort { $place } : { $address }
last_address-last-used = Dernière utilisation : { $login }.
last_address-searched = { $search } a porté sur la dernière adresse enregistrée dans le ressort { $place }, jusqu'à la minute { $cutoff } UTC incluse. Aucune de ces deux heures n'est une heure d'utilisation.
last_address-none = { $search } n'a pas trouvé de dernière adresse de ce compte dans le ressort { $place }.
last_address-unasked = Nous n'avons pas pu rechercher la dernière adresse de ce compte dans nos systèmes du ressort { $places }. Une utilisation plus récente peut y être enregistrée.
last_address-only-where-found = Une utilisation plus récente de ce compte peut être enregistrée dans nos systèmes du ressort { $places }. Nous n'avons cherché sa dernière adresse que là où notre recherche l'a trouvé.
last_address-kind = Dernière adresse IP
last_address-up-to = jusqu'au { $cutoff }
