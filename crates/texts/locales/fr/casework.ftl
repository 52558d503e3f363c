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
scope-phone = numéros de téléphone
scope-ip = adresses IP
scope-period-checked = Nous avons examiné la période de { $from } à { $to } exclu ({ $kinds }).

## confirmation: The letter that confirms a preservation.

confirmation-subject = Votre injonction de conservation de données
confirmation-preserved = Nous conservons les éventuelles données ({ $kinds }) que nous avions enregistrées avant le { $stored } et que nous détenons encore sur les identifiants suivants : { $subjects }. La conservation dure jusqu'au { $until }. Si elle doit durer plus longtemps, veuillez nous en informer avant cette date.
confirmation-by-search = Pour un numéro de téléphone ou une adresse IP, elle porte sur les comptes que notre recherche a trouvés.
confirmation-unprotected = Nous n'avons pas pu conserver de données sur les identifiants suivants, ou ne pouvons pas confirmer les avoir toutes conservées : { $subjects }. Ces données peuvent être supprimées.
confirmation-no-disclosure = Cette lettre ne communique aucune donnée et ne confirme pas qu'il en existe. Leur communication nécessite une injonction distincte.
confirmation-until = Notre conservation des données dure jusqu'au { $until }, sauf prolongation.
