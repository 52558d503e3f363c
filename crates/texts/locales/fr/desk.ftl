### Les courriels qu'envoie le bureau de réception.
### Le fichier anglais explique où chaque texte apparaît, et quelles valeurs il contient.

## arrival: The arrival of an order.

arrival-acknowledgement =
    Nous avons reçu votre message le { $time }.
    Son numéro de dossier est { $number }.
    Cette réponse automatique confirme uniquement la réception.
arrival-your-message = Votre message
arrival-without-number =
    Nous avons reçu votre message le { $time }.
    Il cite la référence d'une injonction antérieure. Nous vérifierons s'il s'y rapporte ou s'il s'agit d'une nouvelle injonction.
    Cette réponse automatique confirme uniquement la réception.
arrival-unchecked =
    Nous avons reçu un message de votre adresse le { $time } et lui avons attribué le numéro { $number }.
    Nous n'avons pas pu vérifier son expéditeur, car une requête DNS a échoué.
    Veuillez répondre à ce courriel et nous indiquer si vous l'avez envoyé.

## cover: The e-mails that accompany a letter or an answer.

cover-reference = Votre référence :
cover-letter = Veuillez trouver notre lettre en pièce jointe.

cover-for-certificate =
    Notre réponse est jointe. C'est une archive ZIP chiffrée pour votre certificat.
    OpenSSL peut la déchiffrer. Si vous utilisez GnuPG (Kleopatra) ou NSS (Thunderbird) et qu'il n'y parvient pas, dites-le-nous, et nous enverrons un format adapté.

cover-for-certificate-pkcs1 =
    Notre réponse est jointe. C'est une archive ZIP chiffrée pour votre certificat.
    OpenSSL peut la déchiffrer. Si votre certificat a une clé RSA, GnuPG (gpgsm, Kleopatra) et NSS (cmsutil) le peuvent aussi.

cover-with-passphrase =
    Notre réponse est jointe dans une archive ZIP chiffrée, que 7-Zip peut ouvrir.
    Nous vous donnerons la phrase secrète par téléphone.

## outgoing: The subject of an e-mail.

outgoing-our-case = Notre dossier

## restore: The basis of an extended secrecy that a backup lacked.

restore-longer-secrecy = Retrouvée sur les serveurs après la restauration du bureau
