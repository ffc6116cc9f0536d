package names

import "strings"

// OrdinaryNames are harmless names of people and groups, in the languages of the page. Many of them begin with a rude
// word or contain one. They show a host what a wildcard would block. Callers must not change the list.
var OrdinaryNames = strings.Fields(`
	Adam Ahmed Alice Amelia Ana Anastasia Andrea Anna Anthony Anton Antonia Anushka Arsen Arsenio Ashley Assad Assia
	Bastian Ben Bianca Bob Carlos Cassandra Charlotte Chloe Conor Conrad Constance Daniel David Dickens Dickson Dominik
	Elena Emil Emma Fabian Fatima Fatma Felix Fiona Gabriel Gayle Gaynor Grant Hannah Hassan Helen Hella Homer Hugo
	Ida Isabel Ivan Jakub Jan Jasmine Julia Kacper Karim Kasia Killian Laura Lea Leon Liam Lucas Maria Mateo Max Mia
	Mohammed Murat Nadia Nazim Nazira Nigel Noah Olivia Oscar Pablo Paul Penelope Peter Piotr Pooja Priya Quentin
	Rafael Ratna Rosa Sam Sara Sextus Sofia Suki Theo Titus Tom Ursula Valentina Wanda Willow Xavier Yusuf Zoe
	Analysts Apex Arsenal Assassins Assembly Batman Butterfly Buttons Classic Closer Cockatoo Cocktail Cowboys Cumulus
	Dumbledore Dumbo Essex Father Grapes Hello Hitchcock Peacock Pigeon Pirates Poodle Rapid Rattlesnake Scrapbook Shiitake
	Skills Sussex Therapist Titan
	Barsch Dummy Kuhle Marsch Sauber Sauerkraut Computadora Concha Conejo Cultura Pedro Pisa Ratoncito
	Concorde Culture Députés Bitume Nicolas Salomé Dupont Huragan Kraków Sukces Sukienka
`)
