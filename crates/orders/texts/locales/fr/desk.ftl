### Les courriels qu'envoie le bureau de réception.
### Le fichier anglais explique où chaque texte apparaît, et quelles valeurs il contient.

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
