### Les phrases sur la portée d'une injonction, et les textes qui accompagnent une réponse.
### Le fichier anglais explique où chaque texte apparaît, et quelles valeurs il contient.

## parcel: The text that accompanies an encrypted answer.

parcel-receipt-request = Veuillez confirmer la réception en répondant à notre courriel avec ce code :

## scope: What a letter says about an order's scope.

scope-other-targets = Nous répondons séparément pour les autres identifiants qu'elle désigne.
scope-same-targets = Nos autres réponses à cette injonction peuvent porter sur les mêmes identifiants.
scope-no-inference = Ce refus n'indique ni si nous détenons des données sur l'un d'entre eux, ni où.
scope-reply-concerns-following-identifiers = Cette réponse concerne les identifiants suivants de votre injonction :
scope-covers-only-records-keep = Elle ne porte que sur les données que nous conservons dans le ressort suivant :
scope-only-named-port = Lorsque votre injonction indique un port source, le résultat vaut pour ce port, et d'autres personnes peuvent avoir utilisé l'adresse.
scope-phone = numéros de téléphone
scope-ip = adresses IP
scope-period-checked = Nous avons examiné la période de { $from } à { $to } exclu ({ $kinds }).

## confirmation: The letter that confirms a preservation.

confirmation-subject = Votre injonction de conservation de données
confirmation-preserved = Nous conservons les éventuelles données ({ $kinds }) que nous avions enregistrées avant le { $stored } et que nous détenons encore sur les identifiants suivants : { $subjects }. La conservation dure jusqu'au { $until }. Si elle doit durer plus longtemps, veuillez nous en informer avant cette date.
confirmation-by-search = Pour un numéro de téléphone ou une adresse IP, elle porte sur les comptes que notre recherche a trouvés.
confirmation-unprotected = Nous n'avons pas pu conserver de données sur les identifiants suivants, ou ne pouvons pas confirmer les avoir toutes conservées : { $subjects }. Ces données peuvent être supprimées.
confirmation-not-everywhere = Pour les identifiants suivants, nous ne pouvons pas confirmer que la conservation s'étend à tous les lieux où nous stockons des données : { $subjects }. Les données stockées ailleurs peuvent être supprimées. Cela n'indique pas s'il en existe.
confirmation-no-disclosure = Cette lettre ne communique aucune donnée et ne confirme pas qu'il en existe. Leur communication nécessite une injonction distincte.
confirmation-until = Notre conservation des données dure jusqu'au { $until }, sauf prolongation.

## plain: The letters and e-mails about an order that needs no request for them.

plain-acknowledgement =
    Nous avons reçu votre message le { $time }.
    Son numéro de dossier est { $number }.
    Cette réponse automatique confirme uniquement la réception.
plain-your-message = Votre message
plain-without-number =
    Nous avons reçu votre message le { $time }.
    Il cite la référence d'une injonction antérieure. Nous vérifierons s'il s'y rapporte ou s'il s'agit d'une nouvelle injonction.
    Cette réponse automatique confirme uniquement la réception.
plain-unchecked =
    Nous avons reçu un message de votre adresse le { $time } et lui avons attribué le numéro { $number }.
    Nous n'avons pas pu vérifier son expéditeur, car une requête DNS a échoué.
    Veuillez répondre à ce courriel et nous indiquer si vous l'avez envoyé.
plain-question-subject = Question sur votre injonction
plain-question-opening = Nous avons reçu une injonction au nom de votre autorité et vous prions de préciser ce qui suit.
plain-question-closing = Veuillez nous adresser une injonction rectifiée si votre réponse la modifie ou la complète. Cette lettre n'est pas une décision sur l'injonction et n'indique pas s'il existe un compte ou des données.
plain-your-reference = Votre référence :
plain-our-case = Notre dossier :
plain-correction-subject = Notre réponse peut être erronée
plain-correction-fault = Nous avons constaté une erreur dans les données que nous conservons. Elle peut concerner notre réponse antérieure à votre injonction, qui peut donc être erronée ou incomplète. Nous vous prions de ne pas vous y fier.
plain-correction-next = Cette lettre n'indique pas si nous détenons des données visées par votre injonction.
plain-correction-invitation = Si vous avez encore besoin d'une réponse, veuillez nous renvoyer l'injonction, que nous examinerons à nouveau.
plain-interim-subject = Inscription de votre autorité
plain-interim-wait = Nous avons reçu une injonction au nom de votre autorité. Nous ne pourrons l'examiner qu'une fois l'inscription de votre autorité à notre registre entrée en vigueur. Deux personnes doivent vérifier cette inscription, qui prend effet un jour plus tard. La présente lettre ne constitue pas une décision sur l'injonction.
plain-interim-preserved = De notre propre initiative, nous avons engagé notre procédure de conservation des données que nous détiendrions sur les comptes désignés dans l'injonction. Cela n'indique pas si de tels comptes ou données existent. Cette lettre ne confirme pas que la procédure a abouti à une conservation.
plain-interim-others = D'ici là, nous ne pouvons pas rechercher les numéros de téléphone ou adresses IP désignés dans l'injonction, ni donc conserver les données de leurs utilisateurs.
plain-interim-next = Il n'est pas nécessaire de renvoyer l'injonction. Si elle n'émane pas de vous, veuillez nous en informer sans délai.
